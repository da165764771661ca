import type { InstanceId } from '../../core/base/ids.js';
import type { NodeOutput, ProbeAnswer } from '../../ports/flavor.js';

/** One member's view of its cluster. */
export interface GaleraView {
  readonly id: InstanceId;
  readonly cluster: string;
  readonly status: 'Primary' | 'non-Primary' | 'Disconnected';
  /** Galera's name for the state, such as `Synced`. */
  readonly state: string;
  readonly ready: boolean;
  /** The addresses in the member's component, including its own. */
  readonly members: ReadonlySet<string>;
}

const HEAD =
  /^cluster ([0-9a-f-]{36})\nstatus (Primary|non-Primary|Disconnected)\nstate ([^\n]+)\nready (ON|OFF)\n/;
const MEMBER = /^member (?:-|[0-9a-f-]{36}) (\d{1,3}(?:\.\d{1,3}){3})$/;

/** Parses the output of `mysql-look`. It returns `undefined` for truncated or unrelated output. */
export const parseGaleraView = (id: InstanceId, { exitCode, stdout }: NodeOutput): GaleraView | undefined => {
  const [head, cluster, status, state, ready] = HEAD.exec(stdout) ?? [];
  if (exitCode !== 0 || head === undefined || cluster === undefined || state === undefined) return undefined;
  const lines = stdout.trimEnd().split('\n');
  if (lines.pop() !== `end ${lines.length}`) return undefined;
  const members = lines.slice(4).map((line) => MEMBER.exec(line)?.[1]);
  const addresses = members.filter((address) => address !== undefined);
  if (addresses.length !== members.length) return undefined;
  return {
    id,
    cluster,
    status: status as GaleraView['status'],
    state,
    ready: ready === 'ON',
    members: new Set(addresses),
  };
};

/** The combined reports of all members. */
export interface GaleraReports {
  readonly readings: ReadonlyMap<InstanceId, GaleraView>;
  /**
   * The members of the primary component, which is a majority by Galera's rule. It is empty if there is none, or more
   * than one.
   */
  readonly primary: readonly GaleraView[];
  /** Whether members of different clusters each report a primary component. */
  readonly divided: boolean;
  readonly outputs: ReadonlyMap<InstanceId, NodeOutput>;
}

export const combineGaleraReports = (answer: ProbeAnswer): GaleraReports => {
  const outputs = answer.kind === 'output' ? answer.byInstance : new Map<InstanceId, NodeOutput>();
  const readings = new Map<InstanceId, GaleraView>();
  for (const [id, output] of outputs) {
    const reading = parseGaleraView(id, output);
    if (reading !== undefined) readings.set(id, reading);
  }
  const primaries = [...readings.values()].filter(({ status }) => status === 'Primary');
  const primary = mostOf(primaries);
  return { readings, primary, divided: primary.length === 0 && primaries.length > 0, outputs };
};

/** The reports from the cluster that has the most of them, or none in a tie. */
const mostOf = (readings: readonly GaleraView[]): readonly GaleraView[] => {
  const clusters = [...new Set(readings.map(({ cluster }) => cluster))]
    .map((cluster) => readings.filter((reading) => reading.cluster === cluster))
    .sort((one, other) => other.length - one.length);
  const [most = [], next = []] = clusters;
  return most.length > next.length ? most : [];
};
