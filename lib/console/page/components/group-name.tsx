/** A group's name in a narrow column. With several stacks, the stack is on a line of its own. */
export const GroupName = ({ id }: { readonly id: string }) => {
  // The last slash separates the stack from the group's name, which never contains one.
  const own = id.lastIndexOf('/') + 1;
  return (
    <span class="group-name" title={id}>
      {own === 0 ? null : <small>{id.slice(0, own)}</small>}
      {id.slice(own)}
    </span>
  );
};
