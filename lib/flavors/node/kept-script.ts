/** The path at which a wrapper stores the boot script that it runs. */
export const SAVED_BOOT_SCRIPT_PATH = '/var/lib/holdfast/boot';

/** Returns the shell lines that write a script, in any language, to `SAVED_BOOT_SCRIPT_PATH`. Its folder must exist. */
export const shellLinesThatSaveScript = (
  script: string,
  file = SAVED_BOOT_SCRIPT_PATH,
): readonly string[] => {
  const end = delimiter(script);
  const body = script.endsWith('\n') ? script : `${script}\n`;
  return [`cat >${file} <<'${end}'`, `${body}${end}`, `chmod 700 ${file}`];
};

/** A here-document delimiter that is not a line of the text. */
const delimiter = (text: string): string => {
  const lines = new Set(text.split('\n'));
  let word = 'HOLDFAST';
  for (let count = 1; lines.has(word); count += 1) word = `HOLDFAST${count}`;
  return word;
};
