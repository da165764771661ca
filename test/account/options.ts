import { parseArgs } from 'node:util';
import { STACK } from './names.js';

/** Why nothing was begun: what is missing or wrong, and what to do. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
}

export interface Options {
  /** Without it nothing is changed in the account. */
  readonly agreed: boolean;
  /** Only removes what an earlier run left. */
  readonly clean: boolean;
  readonly help: boolean;
  /** Whether a run goes on with what `more.ts` plays. */
  readonly full: boolean;
  /** Of the stack, and of all that belongs to it. */
  readonly stack: string;
  readonly instanceType: string;
  /** Empty for the default VPC. */
  readonly subnets: readonly string[];
  readonly idleMinutes: number;
  readonly region?: string;
  readonly profile?: string;
  /** Where the report goes as JSON. */
  readonly report: string;
}

export const HELP = `npm run try:aws -- [options]

Deploys a control plane into an AWS account, runs a group and then a pet with a volume on an existing interface, reports what
differed from our assumptions about AWS, and removes everything that it created.

  --yes-this-costs-money   do it; without, only say what would be done, where, and what it would cost
  --full                   also a target group, a Spot instance that EC2 takes back, an ensemble of etcd that is rolled and
                           loses a member, and a cancelled deployment;
                           then the release before is deployed over this one, and this one again; then a StatefulGroup
                           is deployed, shrunk and protected; last, the app of the production page is deployed in a VPC of its own
  --clean                  only remove what an earlier run left
  --name WORD              a second run beside another one in the same account and region
  --instance-type TYPE     t3.micro unless given, the smallest that accounts on AWS's free plan may launch
  --subnets ID,ID          launch into these subnets of one VPC instead of the default VPC; they need a route to the internet
  --idle-minutes N         the pause before the commit that tests idle connections; 10 unless given
  --region, --profile      as for the AWS CLI; else from the environment
  --report FILE            try-aws.json unless given

Exit codes: 0 all as believed, 1 something differed or failed, 2 not begun, 130 interrupted.
`;

/** @throws {Refusal} for a command line that is none. */
export function readOptions(argv: readonly string[]): Options {
  const { values, positionals } = parsed(argv);
  if (positionals.length > 0)
    throw new Refusal(`"${positionals[0]}" is no option of try:aws; --help lists them`);
  const { name, region, profile, 'idle-minutes': idle = '10' } = values;
  if (!/^\d{1,2}$/.test(idle))
    throw new Refusal(`--idle-minutes "${idle}" must be a whole number from 0 to 99`);
  if (name !== undefined && !/^[A-Za-z0-9]{1,12}$/.test(name))
    throw new Refusal(`--name "${name}" must be 1 to 12 letters and digits: it becomes part of names on AWS`);
  const subnets = [...new Set(values.subnets?.split(','))];
  const wrong = subnets.find((it) => !/^subnet-[\da-f]+$/.test(it));
  if (wrong !== undefined)
    throw new Refusal(
      `--subnets has "${wrong}": give subnet IDs with commas between them, such as subnet-0a1,subnet-0b2`,
    );
  return {
    agreed: values['yes-this-costs-money'] === true,
    clean: values.clean === true,
    help: values.help === true,
    full: values.full === true,
    stack: name === undefined ? STACK : `${STACK}-${name}`,
    instanceType: values['instance-type'] ?? 't3.micro',
    subnets,
    idleMinutes: Number(idle),
    report: values.report ?? 'try-aws.json',
    ...(region === undefined ? {} : { region }),
    ...(profile === undefined ? {} : { profile }),
  };
}

const parsed = (argv: readonly string[]) => {
  try {
    return parseArgs({
      args: [...argv],
      allowPositionals: true,
      options: {
        'yes-this-costs-money': { type: 'boolean' },
        full: { type: 'boolean' },
        clean: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
        name: { type: 'string' },
        'instance-type': { type: 'string' },
        subnets: { type: 'string' },
        'idle-minutes': { type: 'string' },
        region: { type: 'string' },
        profile: { type: 'string' },
        report: { type: 'string' },
      },
    });
  } catch (error) {
    throw new Refusal(error instanceof Error ? error.message : String(error));
  }
};
