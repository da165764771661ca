export const CommitMessage = ({ text }: { readonly text: string | undefined }) =>
  text === undefined ? null : (
    <p class="revision-message">
      <bdi>{text}</bdi>
    </p>
  );
