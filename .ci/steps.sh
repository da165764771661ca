# The words that `.ci/run` is written in. Each step prints what it says, and leaves its log and a line of results in $work; the end is told
# from those by `report.mjs`.

work="$(mktemp -d)"
lanes=()
trap 'stop_lanes; rm -rf "$work"' EXIT

stop_lanes() {
  local lane
  for lane in "${lanes[@]%% *}"; do kill -- "-$lane" 2>/dev/null || true; done
}

heading() { printf '\n== %s\n' "$*"; }

# Its seconds, how many passed, how many failed, its name.
record() { printf '%s\t%s\t%s\t%s\n' "$@" >>"$work/results"; }

# Suites on the real clock must not be late: everything else gives way to them.
gently='nice -n 10'
on_time() {
  local gently=''
  "$@"
}

# What has no time limit takes only what all others leave.
at_leisure() {
  local gently='nice -n 19'
  "$@"
}

# Shows what a command says, and keeps it in $log. Without a pipe, which a process that it leaves behind would hold open.
logged() {
  local code=0 running shown
  log="$(mktemp "$work/log.XXXXXX")"
  sleep infinity &
  running=$!
  tail --pid="$running" --sleep-interval=0.2 --lines=+1 --follow "$log" &
  shown=$!
  $gently "$@" >"$log" 2>&1 || code=$?
  kill "$running"
  wait "$shown" || true
  return "$code"
}

# A step that passes or fails as a whole.
step() {
  heading "$*"
  local from=$SECONDS
  bad=0
  logged "$@" || bad=1
  [ "$bad" -eq 0 ] || printf 'FAILED: %s\n' "$*"
  record $((SECONDS - from)) $((1 - bad)) "$bad" "$*"
}

# A step that all others need.
needed() {
  step "$@"
  [ "$bad" -eq 0 ] || finish
}

# skip NAME WHY: a step that cannot run here.
skip() {
  heading "$1"
  printf 'SKIPPED: %s (%s)\n' "$@" | tee "$(mktemp "$work/log.XXXXXX")"
}

# A step that does not decide: what it misses is only told.
telling() {
  heading "$*"
  local from=$SECONDS
  logged "$@" || printf 'Missed, which fails nothing: %s\n' "$*"
  record $((SECONDS - from)) 0 0 "$*"
}

# tests MOST COMMAND…: a suite of vitest, whose tests count one by one. Up to MOST files that fail are run once more, by themselves, when
# all else has ended; what fails again has failed.
tests() {
  local most="$1" from=$SECONDS good bad
  shift
  heading "$*"
  vitest "$@" --
  if [ "$bad" -gt 0 ] && node .ci/report.mjs failed "$report" "$most" >"$report.again"; then
    printf 'AGAIN: %d failed, and are run once more at the end\n' "$bad"
    printf '%s\0' "$@" >"$report.command"
    printf '%s' "$PATH" >"$report.path"
    # That is checked of the whole run, so no second try of some files would show it again.
    bad="$(grep -c -m 1 'the policies allow what no scenario uses' "$log" || true)"
  fi
  [ "$bad" -eq 0 ] || printf 'FAILED: %s\n' "$*"
  record $((SECONDS - from)) "$good" "$bad" "$*"
}

# Runs a suite, and leaves its $report and how many tests were $good and $bad.
vitest() {
  local code=0
  report="$(mktemp "$work/report.XXXXXX")"
  logged "$@" --reporter=default --reporter=json --outputFile="$report" || code=$?
  if [ "$code" -eq 0 ] && [ ! -s "$report" ] && grep -q '^SKIPPED' "$log"; then
    good=0 bad=0
    return
  fi
  read -r good bad < <(node .ci/report.mjs count "$report" "$code")
}

# Runs a step while others go on: one that mostly waits, or that uses one core. What it says is printed at the end.
beside() {
  local said
  said="$(mktemp "$work/beside.XXXXXX")"
  # A group of processes of its own, so that it ends as a whole.
  set -m
  (
    set +m
    "$@"
  ) >"$said" 2>&1 &
  set +m
  lanes+=("$! $said")
}

run_again() {
  local command files from=$SECONDS good bad
  mapfile -d '' command <"$1.command"
  mapfile -t files <"$1.again"
  heading "again, by themselves: ${command[*]} -- ${files[*]}"
  PATH="$(<"$1.path")" vitest "${command[@]}" -- "${files[@]}"
  [ "$bad" -eq 0 ] || printf 'FAILED: %s\n' "${command[*]}"
  record $((SECONDS - from)) "$good" "$bad" "again: ${command[*]}"
}

# install_node VERSION: from conda-forge. Fails where it cannot be had.
install_node() {
  command -v micromamba >/dev/null 2>&1 || return
  micromamba create --yes --quiet --prefix "$work/node-$1" --channel conda-forge "nodejs=$1"
}

# on_node VERSION COMMAND…: runs it on that Node, if it was installed.
on_node() {
  local -x PATH="$work/node-$1/bin:$PATH"
  heading "on Node $(node --version)"
  "${@:2}"
}

# Where new stories begin: elsewhere for each commit, and in the same place when a commit is checked again.
first_new_seed() {
  local commit
  commit="$(git rev-parse HEAD 2>/dev/null)" || commit="$(date +%s)"
  echo $((100000 + 16#${commit:0:7}))
}

# Waits for what runs beside, runs again what failed, and tells the end. The last line sums up; the exit code is 0 only when nothing failed.
finish() {
  local lane failed
  for lane in "${lanes[@]}"; do
    wait "${lane%% *}" || record 0 0 1 'what ran beside the others, and did not end as it should'
    cat "${lane#* }"
  done
  lanes=()
  gently=''
  for failed in "$work"/report.*.command; do
    if [ -e "$failed" ]; then run_again "${failed%.command}"; fi
  done
  node .ci/report.mjs end "$work" "$SECONDS"
}
