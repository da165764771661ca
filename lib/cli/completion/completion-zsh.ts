import { shellQuoted } from '../../core/text/plain-text.js';
import {
  type ArgumentCandidates,
  CONTROL_PLANE_SELECTION_FLAGS,
  type CommandCompletions,
  type CompletionCandidate,
  type CompletionModel,
  NAME_LISTING_COMMANDS,
} from './completion-model.js';

/** Formats candidates for `_describe`, as `word:description`. */
const listOf = (candidates: readonly CompletionCandidate[]): string =>
  candidates.map(({ word, help }) => shellQuoted(`${word.replaceAll(':', '\\:')}:${help}`)).join(' ');

const slotText = (slot: ArgumentCandidates): string => {
  if (slot === 'file') return 'files=1';
  if (slot === 'unknown') return ':';
  return slot === 'group' || slot === 'instance'
    ? `list=(${NAME_LISTING_COMMANDS[slot]})`
    : `candidates=(${slot.map(shellQuoted).join(' ')})`;
};

const slotsText = ({ slots, several }: CommandCompletions): readonly string[] => {
  const cases = slots.map(
    (slot, index) => `${several && index === slots.length - 1 ? '*' : index}) ${slotText(slot)} ;;`,
  );
  return cases.length === 0 ? [] : [`      case "$count" in ${cases.join(' ')} esac`];
};

const caseOf = (place: CommandCompletions): readonly string[] => [
  `    ${place.paths.map(shellQuoted).join(' | ')})`,
  `      flags=(${listOf(place.flags)})`,
  ...(place.words.length === 0 ? [] : [`      candidates=(${listOf(place.words)})`]),
  ...slotsText(place),
  '      ;;',
];

/** Returns the completion script for zsh. Source it after `compinit`, or save it as `_holdfast` in a folder of `fpath`. */
export const zshCompletionScript = ({ places, valued, files }: CompletionModel): string => {
  const families = places.filter(({ words, paths }) => words.length > 0 && !paths.includes(''));
  return [
    '#compdef holdfast',
    '# holdfast completion for zsh; load it with: source <(holdfast completion zsh)',
    '_holdfast() {',
    "  local where='' value='' files='' word",
    '  local -i count=0 index',
    '  local -a candidates flags list target',
    '  for ((index = 2; index < CURRENT; index += 1)); do',
    '    word="$words[index]"',
    '    if [[ -n "$value" ]]; then',
    `      case "$value" in (${CONTROL_PLANE_SELECTION_FLAGS.join('|')}) target+=("$value" "$word") ;; esac`,
    "      value=''",
    '      continue',
    '    fi',
    '    case "$word" in',
    `    (${valued.join('|')}) value="$word" ;;`,
    '    (-*) ;;',
    '    (*)',
    '      case "$where" in',
    `      (${["''", ...families.flatMap(({ paths }) => paths)].join('|')}) where="\${where:+$where }$word" ;;`,
    '      (*) count+=1 ;;',
    '      esac',
    '      ;;',
    '    esac',
    '  done',
    '  case "$where" in',
    ...places.flatMap(caseOf),
    '  esac',
    '  if [[ -n "$value" ]]; then',
    ...(files.length === 0
      ? ['    return 1']
      : [`    case "$value" in (${files.join('|')}) _files ;; (*) return 1 ;; esac`]),
    '  elif [[ "$words[CURRENT]" == -* ]]; then',
    "    _describe -o 'option' flags",
    '  elif [[ -n "$files" ]]; then',
    '    _files',
    '  else',
    `    (( \${#list} )) && candidates=(\${(f)"$(holdfast $list $target -o name 2>/dev/null)"})`,
    "    _describe 'command' candidates",
    '  fi',
    '}',
    '# Loaded by compinit it is the function itself; sourced it is told of.',
    'if [[ "$funcstack[1]" == _holdfast ]]; then _holdfast "$@"; else compdef _holdfast holdfast; fi',
  ].join('\n');
};
