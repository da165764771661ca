/** Old data that a node reports having moved out of its data directory. Holdfast never deletes it. */
export interface OldNodeData {
  /** Absolute paths, separated by spaces. They are safe in a shell without quotes. */
  readonly paths: string;
  /** The size of the data; absent if the node could not measure it in time. */
  readonly kib?: number | undefined;
}

export const oldDataSizeText = ({ kib }: OldNodeData): string => {
  if (kib === undefined) return 'old data of unknown size';
  const mib = Math.ceil(kib / 1_024);
  return `${mib < 1_024 ? `${mib} MiB` : `${(mib / 1_024).toFixed(1)} GiB`} of old data`;
};

/** The command that deletes the data, for a shell on the node. */
export const deleteOldDataCommand = ({ paths }: OldNodeData): string => `sudo rm -r ${paths}`;
