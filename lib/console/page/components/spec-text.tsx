import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { postAction } from '../state/act.js';

/** The committed spec as written. Give the component a new `key` for each revision, so that it reloads. */
export const SpecText = ({ group }: { readonly group: string }) => {
  const text = useSignal('Loading…');
  const isBad = useSignal(false);
  useEffect(() => {
    postAction({ kind: 'spec', group }).then((answer) => {
      isBad.value = !answer.ok;
      if (!answer.ok) text.value = answer.error.message;
      else if (answer.result.kind === 'spec') text.value = answer.result.text;
    });
  }, [group]);
  return (
    <textarea
      class={isBad.value ? 'code spec bad' : 'code spec'}
      aria-label={`Spec of ${group}`}
      readOnly
      spellcheck={false}
      value={text.value}
    />
  );
};
