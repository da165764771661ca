/** `say` of `lib/flavors/node/node.sh` starts its lines with this. */
const PREFIX = 'holdfast: ';

export const lastLine = (text: string): string => text.trim().split('\n').at(-1) ?? '';

/** The last line of a script's error output, without its prefix, and short enough for a status. */
export const lastStderrMessage = (stderr: string): string => {
  const line = lastLine(stderr);
  return (line.startsWith(PREFIX) ? line.slice(PREFIX.length) : line).slice(0, 200);
};

/** Like `lastStderrMessage`, but empty unless Holdfast's own script wrote the line. A user's command may print secrets. */
export const lastHoldfastMessage = (stderr: string): string =>
  lastLine(stderr).startsWith(PREFIX) ? lastStderrMessage(stderr) : '';
