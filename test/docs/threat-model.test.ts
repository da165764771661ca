import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

const API = 'test/app/threat-model.test.ts';
const IAM = 'test/infra/iam/threat-model.test.ts';
const PERMISSIONS = 'test/infra/iam/permissions.test.ts';
const COMMANDING = 'test/infra/commanding.test.ts';
const NODE_ROLE = 'test/infra/node-role.test.ts';
const SECRETS_KEY = 'test/infra/secrets-key.slow.test.ts';
const GROUPS = 'test/scenario/stories/adoption.ts';
const HOOKS = 'test/scenario/stories/hooks.ts';

/** For each line of the threat model, by how it begins: the tests that show it, as file and title. */
const TESTS: Readonly<Record<string, readonly (readonly [file: string, title: string])[]>> = {
  'a reader': [
    [API, 'sees boot scripts and events'],
    [API, 'cannot write through any method that its alias allows'],
    ['test/infra/control-plane.test.ts', 'offer the API under aliases, and each grant opens only its own'],
  ],
  'a committer (`grantCommit`)': [
    [API, 'is refused exactly the methods that destroy'],
    [API, 'can replace a named member of a protected group, and can empty the group after removing Protect'],
    [PERMISSIONS, 'is denied with a role that is not a node role'],
  ],
  'a committer [of a team]': [
    [API, "in a team can use other teams' subnets, security groups and target groups"],
    ['test/app/teams.test.ts', 'may not call %s for a group outside its grant'],
    ['test/app/teams.test.ts', "is limited to the team's permissions under %s/"],
    ['test/app/team-limits.test.ts', "gets a command only when every member has the team's role"],
    [
      'test/app/team-limits.test.ts',
      "may not name an address that another team's group declares, joins or runs on",
    ],
    ['test/app/team-limits.test.ts', 'in %s are limited to those that the grant lists'],
  ],
  'a committer, where documents have to be [signed]': [
    ['test/app/signers.test.ts', '%s is refused without signatures'],
    [
      'test/app/signers.test.ts',
      'can be rolled back to while it has enough valid signers, and keeps their signatures',
    ],
    ['test/app/api/races.slow.test.ts', 'resizes the document that was committed while it ran'],
  ],
  'a destroyer': [
    [API, 'is refused exactly the methods that destroy'],
    [PERMISSIONS, 'is allowed on instances with both tags'],
    [IAM, 'lets only reconcile launch, tag and terminate'],
  ],
  'a program that answers for hooks': [
    [API, 'allows the alias "hooks" one method, and only with a token'],
    [HOOKS, 'only its own token completes the hook, and other callers learn nothing'],
    [HOOKS, 'it waits longer when the hook is extended, three timeouts at most'],
  ],
  'the function `reconcile`': [
    [PERMISSIONS, 'adopts an instance that carries a group and no owner'],
    [PERMISSIONS, 'lets health-checking functions register targets'],
    [COMMANDING, 'lets only reconcile send commands, except read-only documents'],
    [COMMANDING, 'never allows reading a cluster parameter by name, or decrypting one'],
  ],
  'the functions `group-api`': [
    [IAM, 'lets the functions of the threat model write to the table, and no others'],
    [COMMANDING, "lets four functions send the script that runs a health check's command"],
    [IAM, 'lets only reconcile launch, tag and terminate'],
  ],
  'the function `start-rollout`': [[IAM, 'lets start-rollout use the partition %s: %s']],
  'a node': [
    [NODE_ROLE, 'gives a %s only the permissions that it needs'],
    [IAM, 'gives a node no permission in Lambda, DynamoDB, SQS or EC2'],
  ],
  'a container on a node': [
    ['test/infra/cluster/swarm-cluster.slow.test.ts', 'sets the hop limit for all groups that name none'],
  ],
  'a client of an encrypted cluster': [
    [IAM, "gives a client of a cluster its certificate, and neither the CA's key nor a token"],
    ['test/nodes/support/kept-on-nodes.ts', 'refuses plaintext clients, and clients that pose as members'],
  ],
  'a principal that may read parameters': [
    [
      'test/flavors/cluster-secrets.slow.test.ts',
      'keeps every secret of every flavor from unrelated roles, also after a rotation',
    ],
    [SECRETS_KEY, 'decrypts for a node what its role may read, and nothing else'],
    [SECRETS_KEY, "cannot be used by another control plane's nodes, or by the functions"],
  ],
  'a principal that may run commands': [[NODE_ROLE, 'gives a %s only the permissions that it needs']],
  'a principal that may tag instances': [
    [GROUPS, 'it adopts the instances of an InfraKit group, and replaces none'],
    [
      'test/scenario/stories/groups.ts',
      'it counts a member that lost its tag, says so, and never terminates it by itself',
    ],
  ],
};

it('has tests for every line of the threat model', () => {
  const [section = ''] =
    read('docs/reference/security.md').split('\n## Threat model\n')[1]?.split('\n## ') ?? [];
  const [, ...lines] = section.split('\n').filter((line) => line.startsWith('| '));
  const keyOf = (line: string) => Object.keys(TESTS).find((key) => line.startsWith(`| ${key}`)) ?? line;
  expect(lines.map(keyOf).sort()).toEqual(Object.keys(TESTS).sort());
});

it('names tests that exist', () => {
  expect(
    Object.values(TESTS)
      .flat()
      .filter(([file, title]) => !read(file).includes(title)),
  ).toEqual([]);
});
