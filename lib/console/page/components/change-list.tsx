import type { SpecChanges } from '../../protocol.js';

/** Lets a long path wrap after its dots. */
const breakable = (path: string) =>
  path.split('.').flatMap((key, index) => (index === 0 ? [key] : ['.', <wbr key={index} />, key]));

/** Lists the differences between two specs, one change on each line. */
export const ChangeList = ({ changes: { listed, more } }: { readonly changes: SpecChanges }) =>
  listed.length === 0 ? (
    <p class="soft">The spec is unchanged.</p>
  ) : (
    <ul class="changes" aria-label="Changes">
      {listed.map(({ path, before, after }) => (
        <li key={path}>
          <bdi class="soft">{breakable(path)}</bdi>{' '}
          <span class="change-values">
            {before === undefined ? 'added ' : after === undefined ? 'removed ' : null}
            {before === undefined ? null : <bdi class="code diff-removed">{before}</bdi>}
            {before === undefined || after === undefined ? null : ' → '}
            {after === undefined ? null : <bdi class="code diff-added">{after}</bdi>}
          </span>
        </li>
      ))}
      {more === 0 ? null : <li class="soft">and {more} more</li>}
    </ul>
  );
