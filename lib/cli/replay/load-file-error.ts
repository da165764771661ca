/** A mistake in a file with recorded load metrics. The caller adds the file's name. */
export class LoadFileError extends Error {
  readonly line: number | undefined;
  constructor(message: string, line?: number) {
    super(message);
    this.line = line;
  }
}
