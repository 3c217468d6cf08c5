# shellcheck shell=bash
# Runs the steps of .ci/release, which sources this file, and remembers those that have passed.
#
#   step NAME COMMAND --files GROUPS [--code-blocks PAGES] [--needs WORDS] [--may-skip REGEX] [--lane LANE]
#
#   --files        What the step depends on: groups of git pathspecs, separated by semicolons. An exclusion applies to its group.
#   --code-blocks  Pages whose code blocks the step runs. Their other text does not count.
#   --needs        What must be on the machine: see print_missing in common.sh.
#   --may-skip     A line of output that reports a skip fails the step, unless it matches this expression.
#   --lane         The steps of one lane run one after another. The default lane, `last`, is for steps that need all cores. The other
#                  lanes run before it, side by side. Only `background` runs all the time, at the lowest priority.
source .ci/common.sh

state=.tmp/release
names=() commands=() files=() code_blocks=() needs=() may_skip=() lanes=()

step() {
  local at=${#names[@]}
  names[at]=$1 commands[at]=$2 code_blocks[at]='' needs[at]='' may_skip[at]='' lanes[at]=last
  shift 2
  while (($# > 0)); do
    case $1 in
      --files) files[at]=$2 ;;
      --code-blocks) code_blocks[at]=$2 ;;
      --needs) needs[at]=$2 ;;
      --may-skip) may_skip[at]=$2 ;;
      --lane) lanes[at]=$2 ;;
      *) refuse "The step ${names[at]} has the unknown option $1." ;;
    esac
    shift 2
  done
}

uncommitted() { git --no-optional-locks status --porcelain --untracked-files=normal -- "$@"; }

# The functions below take the index of a step.

# Prints all that decides the result of the step. The status shows changes that are not committed.
inputs_of() (
  set -f
  printf '%s\n' "${commands[$1]}" "${may_skip[$1]}"
  IFS=';' read -ra groups <<<"${files[$1]//$'\n'/ }"
  # If all paths begin with the same folder, git 2.39 excludes too much. The path .git prevents that, and matches no file.
  # shellcheck disable=SC2086 # A group is a list of words.
  for group in "${groups[@]}"; do git ls-files --stage -- .git $group && uncommitted .git $group || exit; done
  for page in ${code_blocks[$1]}; do sed -n '/^ *```./,/^ *```$/p' "$page" || exit; done
)

# Prints the name of the file that exists if the step has passed with its present inputs. The file holds the elapsed seconds
# and those of processor time.
record_of() {
  local hash
  hash=$(inputs_of "$1" | git hash-object --stdin) || refuse "The files of the step ${names[$1]} cannot be read."
  echo "$state/${names[$1]}.$hash"
}

run_step() {
  local name=${names[$1]} log=$state/${names[$1]}.log TIMEFORMAT='%0R %0U %0S' record times skips failure='' elapsed_s user_s system_s
  record=$(record_of "$1")
  echo "== $name: ${commands[$1]}"
  if ! times=$({ time { (eval "${commands[$1]}") >"$log" 2>&1; }; } 2>&1); then
    failure="it has failed. Its output ends with:"$'\n'$(tail -n 20 "$log")
  elif skips=$(skips_in "$log" "${may_skip[$1]}"); then
    failure="it has skipped something:"$'\n'$skips
  fi
  if [[ -n $failure ]]; then
    record_failure "$name" "$log"
    echo "The step $name has not passed: $failure"
  elif [[ $(record_of "$1") != "$record" ]]; then
    echo "The step $name has not passed: its files have changed while it ran."
  else
    read -r elapsed_s user_s system_s <<<"$times"
    echo "$elapsed_s $((user_s + system_s))" >"$record"
    record_pass "$name"
    echo "The step $name has passed after $(minutes_and_seconds "$elapsed_s")."
  fi
}

# Takes a lane and the indexes of steps. A failure stops nothing, so that one run shows everything that is wrong.
run_lane() {
  local at
  if [[ $1 == background ]]; then lower_priority; fi
  for at in "${@:2}"; do
    if [[ ${lanes[at]} == "$1" ]]; then run_step "$at"; fi
  done
}

# Most steps of the lane `last` depend on every file. If they ran first, each fix to a system test would repeat them.
run_lanes() {
  local lane pid side_pids=()
  start_lane run_lane background "$@"
  for lane in $(printf '%s\n' "${lanes[@]}" | sort -u); do
    [[ $lane != last && $lane != background ]] || continue
    start_lane run_lane "$lane" "$@"
    side_pids+=($!)
  done
  # The records decide. A lane that breaks leaves its steps to do.
  for pid in "${side_pids[@]}"; do wait "$pid" || true; done
  start_lane run_lane last "$@"
  wait
}

# Takes the name of a step and its record. A failure stays open whatever has changed since.
result_of() {
  if is_flaky "$1"; then
    echo FLAKY
  elif has_failed "$1"; then
    echo FAILED
  else
    [[ -f $2 ]] && echo passed || echo 'to do'
  fi
}

print_row() { printf '%-18s %-11s %-7s %8s %8s\n' "$1" "$2" "$3" "${4:-}" "${5:-}" | sed 's/ *$//'; }

# Sets `results`, by the index of the step.
print_table() {
  local at name record elapsed_s cpu_s total_cpu_s=0 times
  echo
  print_row step lane result elapsed CPU
  for at in "${!names[@]}"; do
    name=${names[at]} times=()
    record=$(record_of "$at")
    results[at]=$(result_of "$name" "$record")
    if [[ -f $record ]]; then
      read -r elapsed_s cpu_s <"$record"
      total_cpu_s=$((total_cpu_s + cpu_s))
      times=("$(minutes_and_seconds "$elapsed_s")" "$(minutes_and_seconds "$cpu_s")")
    fi
    print_row "$name" "${lanes[at]}" "${results[at]}" "${times[@]}"
  done
  print_row total '' '' '' "$(minutes_and_seconds "$total_cpu_s")"
  echo
  print_causes
  for name in $(failures); do print_failure .ci/release "$name" "$name" ".ci/release $name"; done
}

print_verdict() {
  local commit result open_count=0 is_soaked=true
  commit=$(git rev-parse --short HEAD)
  for result in "${results[@]}"; do [[ $result == passed ]] || open_count=$((open_count + 1)); done
  .ci/soak --status || is_soaked=false
  if ((open_count > 0)); then
    echo "Commit $commit may not be released yet: $open_count of ${#names[@]} steps have not passed."
  elif [[ -n $(failures) ]]; then
    echo "Commit $commit may not be released yet: a failure has no explanation."
  elif $is_soaked; then
    echo "Commit $commit may be released."
  else
    echo "Commit $commit has passed all steps. A release also needs the soak: run .ci/soak"
  fi
}

# Exits with 0 if the chosen steps have passed, with 1 if not, and with 2 if it cannot begin.
run_steps() {
  local is_status=false at word record missing chosen=() open=() results=()
  case ${1:-} in
    --status) is_status=true && shift ;;
    --explain)
      explain '.ci/release --explain STEP CAUSE' "${@:2}"
      is_status=true
      if is_repeatable "$2"; then set -- "$2"; else set --; fi
      ;;
  esac
  for word in "$@"; do
    [[ " ${names[*]} ${names[*]%-*} " == *" $word "* ]] || refuse "There is no step '$word'. The steps are: ${names[*]}"
  done
  for at in "${!names[@]}"; do
    [[ $# == 0 || " $* " == *" ${names[at]} "* || " $* " == *" ${names[at]%-*} "* ]] && chosen+=("$at")
  done

  git rev-parse --verify --quiet HEAD >/dev/null || refuse 'A release needs a git checkout.'
  [[ -z $(uncommitted) ]] || refuse 'The steps judge a commit. Commit or remove these changes first:' "$(uncommitted)"
  for at in "${chosen[@]}"; do
    record=$(record_of "$at")
    # An edit that is taken back brings an old record back, but the failure in between still needs its repeat.
    [[ -f $record && $(result_of "${names[at]}" "$record") != FAILED ]] || open+=("$at")
  done
  missing=$(for at in "${open[@]}"; do print_missing "${names[at]}" "${needs[at]}"; done)

  if ! $is_status && ((${#open[@]} > 0)); then
    [[ -z $missing ]] || refuse "$missing" 'No step has run. "The steps of a release" in docs/internals/testing.md says where to get these.'
    mkdir -p "$state"
    build
    echo "The output of each step goes to $state/STEP.log"
    run_lanes "${open[@]}"
    echo "This run took $(minutes_and_seconds "$SECONDS")."
  fi

  print_table
  [[ -z $missing ]] || echo "$missing"
  print_verdict
  for at in "${chosen[@]}"; do [[ ${results[at]} == passed ]] || exit 1; done
}
