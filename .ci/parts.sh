# Runs a long list of suites in parts that can be resumed. The caller declares each with `part NAME COMMAND…`, and ends with
# `run_parts "$@"`. A command can use the functions of `steps.sh`. Each result is appended to $results as soon as it is known.

results=slow-parts.tsv
names=()
declare -A commands

part() {
  names+=("$1")
  commands[$1]="$(printf '%q ' "${@:2}")"
}

# last_result NAME: prints the part's name, commit, result, seconds and summary.
last_result() {
  awk -F '\t' -v name="$1" '$1 == name { last = $0 } END { print last == "" ? name "\t-\tnot run" : last }' "$results"
}

# A part that has skipped a suite, or has run on uncommitted changes, is not done.
is_done() { [[ $commit != *-dirty && $(last_result "$1" | cut -f 2,3) == "$commit"$'\t'passed ]]; }

run_part() {
  local from=$SECONDS result=passed output
  output="$(mktemp)"
  bash -euo pipefail -c ". .ci/steps.sh; ${commands[$1]}; finish" | tee "$output" || result=failed
  if [ "$result" = passed ] && grep -q '^SKIPPED' "$output"; then result=skipped; fi
  printf '%s\t%s\t%s\t%s s\t%s\n' "$1" "$commit" "$result" $((SECONDS - from)) \
    "$({ tail -n 1 "$output" && sed -n '/^SKIPPED/p' "$output" | sort -u; } | paste -sd ';')" >>"$results"
  rm "$output"
  [ "$result" != failed ]
}

# Runs the named parts. Without names, it runs those that are not done at this commit. `--list` only prints the results.
run_parts() {
  local name due=() code=0 commit
  commit="$(git rev-parse --short=8 HEAD)$([ -z "$(git status --porcelain)" ] || echo -dirty)"
  touch "$results"
  if [ $# -eq 0 ]; then
    for name in "${names[@]}"; do is_done "$name" || due+=("$name"); done
  elif [ "$*" != --list ]; then
    due=("$@")
  fi
  for name in "${due[@]}"; do
    if [ -z "${commands[$name]:-}" ]; then
      echo "no part \"$name\"; known: ${names[*]}" >&2
      return 2
    fi
  done
  for name in "${due[@]}"; do run_part "$name" || code=1; done
  echo
  for name in "${names[@]}"; do last_result "$name"; done
  return "$code"
}
