import type { NodeDocument } from '../../ports/flavor.js';
import type { RandomSource } from '../../ports/random.js';
import type { ChangeLogOpener } from '../disk/kept-map.js';
import type { PersistableState } from '../disk/persist.js';
import { dispatchOperations } from '../operations.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import { emptyNodeBackend, localRunCommand, type SsmNodeBackend } from './commands.js';
import { localSsmDocuments } from './documents.js';
import { localParameterStore } from './parameters.js';

export interface LocalSsm extends PersistableState {
  readonly answer: SdkOperationHandler;
  /** Replaces the machines behind Systems Manager, and sends them the commands that a restart interrupted. */
  useNodes(nodes: SsmNodeBackend): void;
  /** Registers a document. Once any is registered, only registered documents may be sent. */
  putDocument(name: string, document: NodeDocument): void;
  /** A parameter's value, as EC2 resolves `resolve:ssm:` images. */
  value(name: string): string | undefined;
  /** The KMS key of each SecureString, by name; `undefined` for `aws/ssm`. */
  secureStrings(): ReadonlyMap<string, string | undefined>;
}

export interface SsmDependencies {
  readonly openLog: ChangeLogOpener;
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly publicParameter?: (name: string) => string | undefined;
  /** Called after every change of a parameter, before the call that caused it returns. */
  readonly changed?: () => void;
  readonly pageSize?: number;
}

const DEFAULT_PAGE_SIZE = 3;

/** Emulates Parameter Store and Run Command. */
export function localSsm(world: SsmDependencies): LocalSsm {
  const { clock, random, openLog, pageSize = DEFAULT_PAGE_SIZE } = world;
  let nodes = emptyNodeBackend;
  const own = localSsmDocuments(openLog);
  const { resume, ...runCommand } = localRunCommand({
    clock,
    random,
    openLog,
    pageSize,
    nodes: () => nodes,
    documents: own,
  });
  const store = localParameterStore({
    clock,
    pageSize,
    publicParameter: world.publicParameter ?? (() => undefined),
    changed: world.changed ?? (() => {}),
  });
  return {
    answer: dispatchOperations('SSM', {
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
