/** A stream to write to. */
export interface OutputStream {
  write(text: string): void;
  readonly isTTY: boolean;
  readonly columns?: number;
}

/** The CLI's access to its process: streams, environment, files and signals. Only `bin/` creates one for the real process. */
export interface ProcessIo {
  /** Only results are written here. */
  readonly stdout: OutputStream;
  /** Progress, questions, warnings and errors. */
  readonly stderr: OutputStream;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The working directory. */
  readonly directory: string;
  /** Whether a user is at a terminal and can answer prompts. */
  readonly interactive: boolean;
  /** Asks on the terminal; the answer without its line end. */
  ask(question: string): Promise<string>;
  /** Fails with the code `EFBIG` for a file of more than `limit` bytes, or of more than any command needs. */
  readFile(path: string, limit?: number): Promise<string>;
  /**
   * Reads a file, or standard input for `-`, and stops after more than `limit` bytes. Absent in an implementation that can only
   * read text.
   */
  readBytes?(path: string, limit: number): Promise<Uint8Array>;
  /** The names in a folder, without its subfolders. Fails with the code `ENOTDIR` for a file. Absent where there are no folders. */
  listFiles?(path: string): Promise<readonly string[]>;
  /** The names of a folder's subfolders. Symbolic links are not followed. */
  listFolders?(path: string): Promise<readonly string[]>;
  /** Fails with the code `EEXIST` if the path exists. */
  createFile(path: string, text: string): Promise<void>;
  /** Creates or overwrites a file. */
  writeFile(path: string, text: string): Promise<void>;
  readStdin(limit?: number): Promise<string>;
  /** Opens a new file of this name and text in the user's editor. @returns its path, once the editor is closed. */
  edit(name: string, text: string): Promise<string>;
  /** Raised when the user wants to stop (Ctrl-C). */
  readonly signal: AbortSignal;
  /** Shows `text` as busy until stopped; only called when standard error is a terminal. */
  spinner(text: string): Spinner;
}

export interface Spinner {
  update(text: string): void;
  stop(): void;
}
