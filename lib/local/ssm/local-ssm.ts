import type { NodeDocument } from '../../ports/flavor.js';
import type { Random } from '../../ports/random.js';
import type { OpenLog } from '../disk/kept-map.js';
import type { Kept } from '../disk/persist.js';
import { answerFrom } from '../operations.js';
import type { Answer } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import { commands, type Nodes, noNodes } from './commands.js';
import { documents } from './documents.js';
import { parameters } from './parameters.js';

export interface LocalSsm extends Kept {
  readonly answer: Answer;
  /** Puts machines behind it, instead of those before, and sends them the commands that a restart interrupted. */
  useNodes(nodes: Nodes): void;
  /** Registers a document. Once any is registered, only registered documents may be sent. */
  putDocument(name: string, document: NodeDocument): void;
  /** A parameter's value, as EC2 resolves `resolve:ssm:` images. */
  value(name: string): string | undefined;
  /** The KMS key of each SecureString, by name; `undefined` for `aws/ssm`. */
  secureStrings(): ReadonlyMap<string, string | undefined>;
}

export interface SsmWorld {
  readonly openLog: OpenLog;
  readonly clock: LocalClock;
  readonly random: Random;
  readonly publicParameter?: (name: string) => string | undefined;
  /** Called after every change of a parameter, before it is answered. */
  readonly changed?: () => void;
  readonly pageSize?: number;
}

const DEFAULT_PAGE_SIZE = 3;

/** Parameter Store and Run Command. */
export function localSsm(world: SsmWorld): LocalSsm {
  const { clock, random, openLog, pageSize = DEFAULT_PAGE_SIZE } = world;
  let nodes = noNodes;
  const own = documents(openLog);
  const { resume, ...runCommand } = commands({
    clock,
    random,
    openLog,
    pageSize,
    nodes: () => nodes,
    documents: own,
  });
  const store = parameters({
    clock,
    pageSize,
    publicParameter: world.publicParameter ?? (() => undefined),
    changed: world.changed ?? (() => {}),
  });
  return {
    answer: answerFrom('SSM', {
      ...store.operations,
      ...runCommand,
    }),
    useNodes: (machines) => {
      nodes = machines;
      resume();
    },
    putDocument: own.put,
    value: store.value,
    secureStrings: store.secureStrings,
    snapshot: store.snapshot,
    restore: store.restore,
  };
}
