import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeAtomically } from '../disk/whole-file.js';

/** Contents of objects by version id; written once, never changed. */
export interface ObjectContentStore {
  write(id: string, content: Uint8Array): void;
  read(id: string): Uint8Array;
}

export function inMemoryContentStore(): ObjectContentStore {
  const contents = new Map<string, Uint8Array>();
  return {
    write: (id, content) => void contents.set(id, content),
    read: (id) => contents.get(id) ?? new Uint8Array(),
  };
}

/** Stores one file for each version, so that an upload does not rewrite earlier ones. */
export function fileContentStore(directory: string): ObjectContentStore {
  mkdirSync(directory, { recursive: true });
  return {
    write: (id, content) => writeAtomically(join(directory, id), content),
    read: (id) => {
      const path = join(directory, id);
      if (!existsSync(path)) throw new Error(`the content of version ${id} is gone: ${path} is not there`);
      return readFileSync(path);
    },
  };
}
