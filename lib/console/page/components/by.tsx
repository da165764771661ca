import type { AuthorInfo } from '../../protocol.js';

const SURE: Readonly<
  Record<AuthorInfo['kind'], { readonly tone: string; readonly word: string; readonly means: string }>
> = {
  proved: { tone: 'good', word: 'verified', means: 'AWS verified the identity of the caller' },
  stated: { tone: 'still', word: 'unverified', means: 'The client supplied this name' },
  upload: { tone: 'still', word: 'upload', means: 'A file in the config bucket caused this' },
};

/**
 * The author of a change, and whether AWS verified them. Callers choose their names, so the verdict is in a chip, which a name
 * cannot imitate.
 */
export const ChangeAuthor = ({ by }: { readonly by: AuthorInfo | undefined }) => {
  if (by === undefined) return null;
  const { tone, word, means } = SURE[by.kind];
  return (
    <p class="soft">
      by <bdi title={by.arn}>{by.name}</bdi>{' '}
      <span class={`chip ${tone}`} title={means}>
        {word}
      </span>
    </p>
  );
};
