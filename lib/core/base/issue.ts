/**
 * One mistake in the user's input: where it is and what to change. The message is in lower case, has no full stop, and quotes the
 * wrong value.
 */
export interface InputIssue {
  /** The dotted path from the document's root, such as `groups.web.Properties.Allocation.Size`; empty for the document itself. */
  readonly path: string;
  readonly message: string;
  /** The position of the faulty key in the source file, if the source text is known. Lines and columns count from 1. */
  readonly at?: { readonly file: string; readonly line: number; readonly column: number };
  /** The issue may be temporary: a new AWS resource that has not propagated yet causes the same error. */
  readonly transient?: true;
}

/** `file:line:column path: what to change`, the form in which every issue is printed. */
export const issueText = (issue: InputIssue): string => {
  const place = issue.at ? `${issue.at.file}:${issue.at.line}:${issue.at.column} ` : '';
  return `${place}${issue.path ? `${issue.path}: ` : ''}${issue.message}`;
};
