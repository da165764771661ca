import {
  type ArgumentCandidates,
  CONTROL_PLANE_SELECTION_FLAGS,
  type CommandCompletions,
  type CompletionCandidate,
  type CompletionModel,
  NAME_LISTING_COMMANDS,
} from './completion-model.js';

const quoted = (text: string): string => `'${text.replace(/\\/g, '\\\\').replace(/'/g, "\\'")}'`;

const line = (when: string, ...what: readonly string[]): string =>
  ['complete -c holdfast -n', quoted(when), ...what].join(' ');

const wordLine = (when: string, { word, help }: CompletionCandidate): string =>
  line(when, '-a', quoted(word), '-d', quoted(help));

/** The condition that the cursor directly follows one of these paths. */
const at = ({ paths }: CommandCompletions): string => `__holdfast_at 0 ${paths.map(quoted).join(' ')}`;

/** Completes the argument at `index`. */
const slotLine = (
  { paths, slots, several }: CommandCompletions,
  slot: ArgumentCandidates,
  index: number,
): readonly string[] => {
  const count = several && index === slots.length - 1 ? `${index}+` : String(index);
  const when = `__holdfast_at ${count} ${paths.map(quoted).join(' ')}`;
  if (slot === 'unknown') return [];
  if (slot === 'group' || slot === 'instance')
    return [
      line(
        when,
        '-a',
        quoted(`(holdfast ${NAME_LISTING_COMMANDS[slot]} (__holdfast_target) -o name 2>/dev/null)`),
      ),
    ];
  return slot === 'file' ? [line(when, '-F')] : slot.map((word) => line(when, '-a', quoted(word)));
};

const flagLine = (
  when: string,
  { word, help }: CompletionCandidate,
  { valued, files }: Omit<CompletionModel, 'places'>,
): string => {
  const value = files.includes(word) ? ['-r', '-F'] : valued.includes(word) ? ['-x'] : [];
  return line(when, '-l', word.replace(/^--/, ''), ...value, '-d', quoted(help));
};

/**
 * Returns the completion script for fish. It defines its own conditions, because fish's built-in ones mistake an option's value for
 * a command.
 */
export const fishCompletionScript = ({ places, ...options }: CompletionModel): string =>
  [
    '# holdfast completion for fish; load it with: holdfast completion fish | source',
    'function __holdfast_words',
    '  set -l value 0',
    '  for word in (commandline -opc)[2..-1]',
    '    if test $value = 1',
    '      set value 0',
    '      continue',
    '    end',
    '    switch $word',
    `      case ${options.valued.join(' ')}`,
    '        set value 1',
    "      case '-*'",
    "      case '*'",
    '        echo $word',
    '    end',
    '  end',
    'end',
    '# The options that say which target is asked, as they were typed.',
    'function __holdfast_target',
    '  set -l value',
    '  for word in (commandline -opc)[2..-1]',
    '    test -n "$value"; and printf "%s\\n" $value $word',
    `    if contains -- $word ${CONTROL_PLANE_SELECTION_FLAGS.join(' ')}; set value $word; else; set value; end`,
    '  end',
    'end',
    '# __holdfast_at COUNT PATH...: COUNT arguments were typed behind one of the paths; 2+ is two or more, any any number.',
    'function __holdfast_at',
    '  set -l words (__holdfast_words)',
    '  for path in $argv[2..-1]',
    "    set -l steps (string split -n ' ' -- $path)",
    '    set -l typed (math (count $words) - (count $steps))',
    '    test $typed -ge 0; or continue',
    "    set -l begins ''",
    '    test (count $steps) -gt 0; and set begins "$words[1..$(count $steps)]"',
    '    test "$begins" = "$path"; or continue',
    '    switch $argv[1]',
    '      case any',
    '        return 0',
    "      case '*+'",
    '        test $typed -ge (string trim -r -c + -- $argv[1]); and return 0',
    "      case '*'",
    '        test $typed -eq $argv[1]; and return 0',
    '    end',
    '  end',
    '  return 1',
    'end',
    'complete -c holdfast -f',
    ...places.flatMap((place) => {
      const inside = place.words.length > 0 ? at(place) : at(place).replace('at 0', 'at any');
      return [
        ...place.words.map((candidate) => wordLine(at(place), candidate)),
        ...place.flags.map((candidate) => flagLine(inside, candidate, options)),
        ...place.slots.flatMap((slot, index) => slotLine(place, slot, index)),
      ];
    }),
  ].join('\n');
