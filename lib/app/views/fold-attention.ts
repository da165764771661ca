import { isSharedCause } from '../../core/problem/cause.js';
import { appendFailingCallsToProblem, mergeProblemsOfSameAwsCall } from '../failures/fold-calls.js';
import type { AttentionItem } from './attention.js';

/**
 * One entry of `holdfast status` and the console, which merges all items with the same cause. Its text and advice are those of its
 * first group.
 */
export interface MergedAttentionItem extends AttentionItem {
  readonly Groups: readonly string[];
  /** The names of the other problems that the cause explains. */
  readonly Consequences: readonly string[];
}

/**
 * Merges status items that are sorted by urgency into one entry for each cause. An entry takes the position and the level of its
 * worst item.
 */
export const mergeAttentionItemsByCause = (
  items: readonly AttentionItem[],
): readonly MergedAttentionItem[] => {
  const byCause = new Map<string, [AttentionItem, ...AttentionItem[]]>();
  const problems = new Set(items.filter(({ Name }) => Name === 'frozen').map(keyOf));
  // A group with the problem `frozen` also has a `freeze` item. That is sorted last, so that the problem leads their shared entry.
  const isRepeated = (item: AttentionItem) => item.Name === 'freeze' && problems.has(keyOf(item));
  for (const item of [...items.filter((it) => !isRepeated(it)), ...items.filter(isRepeated)]) {
    const same = byCause.get(keyOf(item));
    if (same === undefined) byCause.set(keyOf(item), [item]);
    else same.push(item);
  }
  return mergeProblemsOfSameAwsCall([...byCause.values()]).map((same) => {
    const root =
      same.find((it) => it.Diagnosis?.ConsequenceOf === undefined && it.Call === undefined) ?? same[0];
    const isOfWorkers = (it: AttentionItem) =>
      it.Diagnosis?.InGroup !== undefined && it.Diagnosis.InGroup === root.Group;
    const nameOf = (it: AttentionItem) => (isOfWorkers(it) ? `${it.Name} in ${it.Group}` : it.Name);
    const Until = same.find((it) => it.Until)?.Until;
    return {
      ...appendFailingCallsToProblem(withJointRollback(root, same), same),
      Level: same[0].Level,
      ...(Until !== undefined && { Until }),
      Groups: [
        ...new Set(
          [root, ...same.filter((it) => !isOfWorkers(it))].flatMap(
            ({ Group, Groups }) => Group ?? Groups ?? [],
          ),
        ),
      ],
      Consequences: [...new Set(same.flatMap((it) => (it.Call === undefined ? nameOf(it) : [])))].filter(
        (it) => it !== root.Name && it !== 'freeze',
      ),
    };
  });
};

const rollbackOf = ({ Steps, Group }: AttentionItem) =>
  Steps?.find(({ Command }) => Command?.endsWith(` group rollback ${Group}`));

/**
 * Extends an entry's rollback command to all its groups that are offered one. A numeric ID is left out, because the command would
 * read it as a revision.
 */
const withJointRollback = (root: AttentionItem, items: readonly AttentionItem[]): AttentionItem => {
  const step = rollbackOf(root);
  if (step === undefined) return root;
  const groups = new Set(items.filter(rollbackOf).flatMap(({ Group }) => Group ?? []));
  const Command = [step.Command, ...[...groups].filter((id) => id !== root.Group && /[a-z]/i.test(id))].join(
    ' ',
  );
  return { ...root, Steps: root.Steps?.map((it) => (it === step ? { ...it, Command } : it)) };
};

const keyOf = ({ Stack, Group, Zone, Name, Diagnosis }: AttentionItem): string => {
  const name = Diagnosis?.ConsequenceOf ?? Name;
  const isShared = Diagnosis !== undefined && isSharedCause(Diagnosis.Kind, Diagnosis.Resource);
  if (name === 'not observed') return JSON.stringify([Stack, name]);
  if (name === 'freeze' || name === 'frozen')
    return JSON.stringify([Stack, 'freeze', isShared ? undefined : Group]);
  return JSON.stringify(
    isShared
      ? [Stack, Diagnosis.Kind, Diagnosis.Resource]
      : [Stack, name, Diagnosis?.InGroup ?? Group ?? Diagnosis?.Resource, Zone],
  );
};
