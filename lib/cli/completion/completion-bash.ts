import {
  type ArgumentCandidates,
  CONTROL_PLANE_SELECTION_FLAGS,
  type CommandCompletions,
  type CompletionCandidate,
  type CompletionModel,
  NAME_LISTING_COMMANDS,
} from './completion-model.js';

const wordsOf = (candidates: readonly CompletionCandidate[]): string =>
  candidates.map(({ word }) => word).join(' ');

/** The bash code that sets one argument's candidates. */
const slotText = (slot: ArgumentCandidates): string => {
  if (slot === 'file') return 'files=1';
  if (slot === 'unknown') return ':';
  return slot === 'group' || slot === 'instance'
    ? `list='${NAME_LISTING_COMMANDS[slot]}'`
    : `words='${slot.join(' ')}'`;
};

/** Selects the candidates by the number of arguments typed so far. */
const slotsText = ({ slots, several }: CommandCompletions): string => {
  const cases = slots.map(
    (slot, index) => `${several && index === slots.length - 1 ? '*' : index}) ${slotText(slot)} ;;`,
  );
  return cases.length === 0 ? '' : ` case "$count" in ${cases.join(' ')} esac;`;
};

const caseOf = (place: CommandCompletions): string => {
  const patterns = place.paths.map((path) => `'${path}'`).join(' | ');
  const words = place.words.length === 0 ? '' : ` words='${wordsOf(place.words)}';`;
  return `    ${patterns}) flags='${wordsOf(place.flags)}';${words}${slotsText(place)} ;;`.replace(
    /; ;;$/,
    ' ;;',
  );
};

/**
 * Returns the completion script for bash 3.2 and newer, which does not need bash-completion. bash breaks words at `:` and `=`, so
 * the value of `--url` may arrive as several words.
 */
export const bashCompletionScript = ({ places, valued, files }: CompletionModel): string => {
  const families = places.filter(({ words, paths }) => words.length > 0 && !paths.includes(''));
  return [
    '# holdfast completion for bash; load it with: source <(holdfast completion bash)',
    '_holdfast() {',
    `  local current="\${COMP_WORDS[COMP_CWORD]}" path='' count=0 value='' flags='' words='' files='' list='' typed='' word index`,
    '  local -a target',
    '  for ((index = 1; index < COMP_CWORD; index += 1)); do',
    `    word="\${COMP_WORDS[index]}"`,
    '    if [[ -n "$value" ]]; then',
    '      [[ "$word" == = ]] && continue',
    `      typed="$typed$word"`,
    `      if [[ "\${COMP_WORDS[index + 1]}" == : ]]; then index=$((index + 1)) typed="$typed:"; continue; fi`,
    `      case "$value" in ${CONTROL_PLANE_SELECTION_FLAGS.join(' | ')}) target+=("$value" "$typed") ;; esac`,
    "      value='' typed=''",
    '      continue',
    '    fi',
    '    case "$word" in',
    `    ${valued.join(' | ')}) value="$word" ;;`,
    '    -*) ;;',
    '    *)',
    '      case "$path" in',
    `      ${["''", ...families.flatMap(({ paths }) => paths)].join(' | ')}) path="\${path:+$path }$word" ;;`,
    '      *) count=$((count + 1)) ;;',
    '      esac',
    '      ;;',
    '    esac',
    '  done',
    '  case "$path" in',
    ...places.map(caseOf),
    '  esac',
    '  COMPREPLY=()',
    '  if [[ -n "$value" ]]; then',
    ...(files.length === 0
      ? ['    return']
      : [`    case "$value" in ${files.join(' | ')}) files=1 ;; *) return ;; esac`]),
    '  elif [[ "$current" == -* ]]; then',
    `    words="$flags" files='' list=''`,
    '  fi',
    '  if [[ -n "$files" ]]; then',
    '    compopt -o default 2>/dev/null',
    '  else',
    `    [[ -z "$list" ]] || words="$(holdfast $list "\${target[@]}" -o name 2>/dev/null)"`,
    '    COMPREPLY=($(compgen -W "$words" -- "$current"))',
    '  fi',
    '}',
    'complete -F _holdfast holdfast',
  ].join('\n');
};
