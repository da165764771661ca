import type { ClusterReport } from '../../app/views/cluster-report.js';
import type { CommandContext } from '../command.js';
import { renderTable } from './table.js';
import { hangingIndentText } from './wrap.js';

type Look = Pick<CommandContext, 'paint' | 'width'>;

/** A cluster's quorum and member list. */
export function clusterReportText({ Quorum, Reason, Members, ByLeader }: ClusterReport, look: Look): string {
  if (Quorum !== 'kept') {
    const title =
      Quorum === 'lost' ? look.paint('bad', 'Quorum lost:') : look.paint('doubtful', 'Quorum unknown:');
    return [title, hangingIndentText('  ', Reason ?? 'no member said why', look.width)].join('\n');
  }
  const voters = Members.filter(({ Votes }) => Votes);
  const reachable = voters.filter(({ Reachable }) => Reachable).length;
  const need = Math.floor(voters.length / 2) + 1;
  const rows = Members.map(({ Name, Instance, Address, Role, Reachable, Leader }) => ({
    cells: [
      Name,
      Instance ?? Address ?? '',
      Leader ? `${Role}, leader` : Role,
      Reachable ? { text: 'yes', style: 'good' as const } : { text: 'no', style: 'bad' as const },
    ],
  }));
  const columns = [{ header: 'MEMBER' }, { header: 'ON' }, { header: 'ROLE' }, { header: 'REACHABLE' }];
  const heading = ByLeader
    ? `Leader confirmed: ${Members.filter(({ Reachable }) => Reachable).length} of ${Members.length} listed members have caught up`
    : `Quorum kept: ${reachable} of ${voters.length} that vote are reachable, ${need} needed`;
  return [look.paint('heading', heading), renderTable(columns, rows, look)].join('\n');
}
