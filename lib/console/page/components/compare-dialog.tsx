import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { diffLines } from '../../../cli/diff-lines.js';
import type { ActionResponse } from '../../protocol.js';
import { dateAndTimeText } from '../format/time.js';
import { postAction } from '../state/act.js';
import { selectedGroupDetail } from '../state/store.js';
import { Dialog } from './dialog.js';
import { LineDiff } from './plan.js';
import { StatusLabel } from './status.js';

interface CompareProps {
  readonly group: string;
  readonly from: number;
  readonly to: number;
}

/** Shows a line diff between two revisions of a group. */
export const CompareDialog = (asked: CompareProps) => {
  const from = useSignal(asked.from);
  const to = useSignal(asked.to);
  return (
    <Dialog title={`Revisions of ${asked.group}`} isWide>
      <div class="dialog-body">
        <div class="compare">
          <Choice label="From" value={from.value} onChange={(revision) => (from.value = revision)} />
          <Choice label="To" value={to.value} onChange={(revision) => (to.value = revision)} />
        </div>
        <Difference group={asked.group} from={from.value} to={to.value} />
      </div>
    </Dialog>
  );
};

interface ChoiceProps {
  readonly label: string;
  readonly value: number;
  readonly onChange: (revision: number) => void;
}

const Choice = ({ label, value, onChange }: ChoiceProps) => (
  <label class="labelled">
    <span>{label}</span>
    <select class="field" onChange={({ currentTarget }) => onChange(Number(currentTarget.value))}>
      {selectedGroupDetail.value?.revisions.map(({ revision, at, current }) => (
        <option key={revision} value={revision} selected={revision === value}>
          {revision}, {dateAndTimeText(at)}
          {current ? ', current' : ''}
        </option>
      ))}
    </select>
  </label>
);

const Difference = ({ group, from, to }: CompareProps) => {
  const specs = useSignal<readonly ActionResponse[]>([]);
  useEffect(() => {
    let isOld = false;
    specs.value = [];
    Promise.all([from, to].map((revision) => postAction({ kind: 'spec', group, revision }))).then(
      (answers) => {
        if (!isOld) specs.value = answers;
      },
    );
    return () => {
      isOld = true;
    };
  }, [group, from, to]);
  const refused = specs.value.find((answer) => !answer.ok);
  if (refused !== undefined && !refused.ok)
    return <StatusLabel sign="cross" tone="bad" word={refused.error.message} />;
  const [before, after] = specs.value.map((answer) =>
    answer.ok && answer.result.kind === 'spec' ? answer.result.text : '',
  );
  if (before === undefined || after === undefined) return <p class="soft">Loading…</p>;
  if (before === after) return <p>The specs are the same.</p>;
  return <LineDiff lines={diffLines(before, after)} />;
};
