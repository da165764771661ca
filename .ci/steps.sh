# The functions of `.ci/run` and `.ci/slow`. Each step prints its output and stores its log and result in $work, from which `report.mjs`
# writes the summary.

work="$(mktemp -d)"
lanes=()
trap 'stop_lanes; rm -rf "$work"' EXIT

stop_lanes() {
  local lane
  for lane in "${lanes[@]%% *}"; do kill -- "-$lane" 2>/dev/null || true; done
}

print_heading() { printf '\n== %s\n' "$*"; }

# record_result SECONDS PASSED FAILED NAME
record_result() {
  printf '%s\t%s\t%s\t%s\n' "$@" >>"$work/results"
  printf 'Took %s s: %s\n' "$1" "$4"
}

# Steps run at low priority by default, so that suites on the real clock do not time out.
priority='nice -n 10'
normal_priority() {
  local priority=''
  "$@"
}

# Steps without a time limit use only idle CPU.
idle_priority() {
  local priority='nice -n 19'
  "$@"
}

# Prints a command's output and stores it in $log. It uses no pipe, because a leftover child process would hold that open.
run_logged() {
  local code=0 running shown
  log="$(mktemp "$work/log.XXXXXX")"
  sleep infinity &
  running=$!
  tail --pid="$running" --sleep-interval=0.2 --lines=+1 --follow "$log" &
  shown=$!
  $priority "$@" >"$log" 2>&1 || code=$?
  # Until it has become `sleep`, the child is a copy of this shell, which would run the EXIT trap on any other signal.
  { kill -KILL "$running" && wait "$running"; } 2>/dev/null || true
  wait "$shown" || true
  return "$code"
}

# A step that passes or fails as a whole.
step() {
  print_heading "$*"
  local from=$SECONDS
  bad=0
  run_logged "$@" || bad=1
  [ "$bad" -eq 0 ] || printf 'FAILED: %s\n' "$*"
  record_result $((SECONDS - from)) $((1 - bad)) "$bad" "$*"
}

# A step whose failure ends the run.
required_step() {
  step "$@"
  [ "$bad" -eq 0 ] || finish
}

# skip NAME WHY: a step that cannot run here.
skip() {
  print_heading "$1"
  printf 'SKIPPED: %s (%s)\n' "$@" | tee "$(mktemp "$work/log.XXXXXX")"
}

# A step whose failure is only reported.
optional_step() {
  print_heading "$*"
  local from=$SECONDS
  run_logged "$@" || printf 'Missed, which fails nothing: %s\n' "$*"
  record_result $((SECONDS - from)) 0 0 "$*"
}

# with_separator COMMAND…: sets $command to an npm command with exactly one `--`, so that vitest gets the arguments that are appended.
# npm would pass a second `--` on, and vitest ignores what follows it.
with_separator() {
  command=("$@")
  [[ " $* " == *' -- '* ]] || command+=(--)
}

# test_suite MOST COMMAND…: a suite of vitest, whose tests count one by one. Up to MOST files that fail are run once more, by themselves, when
# all else has ended; what fails again has failed.
test_suite() {
  local most="$1" from=$SECONDS good bad command
  shift
  print_heading "$*"
  with_separator "$@"
  run_vitest "${command[@]}"
  if [ "$bad" -gt 0 ] && node .ci/report.mjs failed "$report" "$most" >"$report.again"; then
    printf 'AGAIN: %d failed, and are run once more at the end\n' "$bad"
    printf '%s\0' "${command[@]}" >"$report.command"
    printf '%s' "$PATH" >"$report.path"
    # These fail the whole run, so a retry of some files would hide them. A worker that dies is an unhandled error.
    bad="$(grep -c -m 1 -E 'the policies allow what no scenario uses|Vitest caught [0-9]+ unhandled error' "$log" || true)"
  fi
  [ "$bad" -eq 0 ] || printf 'FAILED: %s\n' "$*"
  record_result $((SECONDS - from)) "$good" "$bad" "$*"
}

# Runs a suite, and leaves its $report and how many tests were $good and $bad.
run_vitest() {
  local code=0
  report="$(mktemp "$work/report.XXXXXX")"
  run_logged "$@" --reporter=default --reporter=json --outputFile="$report" || code=$?
  if [ "$code" -eq 0 ] && [ ! -s "$report" ] && grep -q '^SKIPPED' "$log"; then
    good=0 bad=0
    return
  fi
  read -r good bad < <(node .ci/report.mjs count "$report" "$code")
}

# Runs a step while others go on: one that mostly waits, or that uses one core. Its output is printed at the end.
in_background() {
  local output
  output="$(mktemp "$work/in_background.XXXXXX")"
  # A group of processes of its own, so that it ends as a whole.
  set -m
  (
    set +m
    "$@"
  ) >"$output" 2>&1 &
  set +m
  lanes+=("$! $output")
}

# in_halves FIRST SECOND COMMAND…: runs a command that uses one core twice at once, with the words of FIRST and of SECOND appended.
in_halves() {
  local first second
  read -ra first <<<"$1"
  read -ra second <<<"$2"
  in_background step "${@:3}" "${second[@]}"
  step "${@:3}" "${first[@]}"
}

retry_failed_files() {
  local command files from=$SECONDS good bad
  mapfile -d '' command <"$1.command"
  mapfile -t files <"$1.again"
  print_heading "again, by themselves: ${command[*]} ${files[*]}"
  PATH="$(<"$1.path")" run_vitest "${command[@]}" "${files[@]}"
  [ "$bad" -eq 0 ] || printf 'FAILED: %s\n' "${command[*]}"
  record_result $((SECONDS - from)) "$good" "$bad" "again: ${command[*]}"
}

# install_node VERSION: from conda-forge. Fails where it cannot be had.
install_node() {
  command -v micromamba >/dev/null 2>&1 || return
  micromamba create --yes --quiet --prefix "$work/node-$1" --channel conda-forge "nodejs=$1"
}

# with_packages COMMAND…: first installs Debian's packages that tests need, where that is possible.
with_packages() {
  optional_step node --import tsx --eval "(await import('./test/nodes/support/install-packages.ts')).setup()"
  "$@"
}

# on_node VERSION COMMAND…: runs it on that Node, if it was installed.
on_node() {
  local -x PATH="$work/node-$1/bin:$PATH"
  print_heading "on Node $(node --version)"
  "${@:2}"
}

# Waits for the background lanes, retries failed files and prints the summary. The exit code is 0 only when nothing failed.
finish() {
  local lane failed
  for lane in "${lanes[@]}"; do
    wait "${lane%% *}" || record_result 0 0 1 'a background lane that exited with an error'
    cat "${lane#* }"
  done
  lanes=()
  priority=''
  for failed in "$work"/report.*.command; do
    if [ -e "$failed" ]; then retry_failed_files "${failed%.command}"; fi
  done
  node .ci/report.mjs end "$work" "$SECONDS"
}
