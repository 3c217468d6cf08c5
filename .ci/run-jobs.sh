# shellcheck shell=bash
# Runs the jobs of .ci/soak, which sources this file, and remembers the time and the failures.
#
#   job NAME LANE COMMAND [NEEDS]
#
# The lane `alone` runs once, before the others. `foreground` and `background` then run side by side, round after round. Each round
# has its own SEXTON_TEST_SEED. For NEEDS, see print_missing in common.sh.
source .ci/common.sh

state=.tmp/soak
minutes_for_release=60
# A job that takes longer has failed, because it hangs.
job_s_max=2700
# Some jobs use consecutive seeds, but none uses this many.
seeds_per_round=10000
names=()
declare -A lanes commands needs

job() {
  names+=("$1")
  lanes[$1]=$2 commands[$1]=$3 needs[$1]=${4:-}
}

minutes_file() { since_release minutes; }

# Takes a job and a seed.
print_failed_job() { print_failure .ci/soak "$1.$2" "$1 with the seed $2" "SEXTON_TEST_SEED=$2 .ci/soak --once $1"; }

# Frozen processes, and those that hold namespaces, survive SIGTERM. Usually none is left. Another shell sends the signal, because
# this one believes that its child is still in its own group, and would kill itself.
kill_group() { bash -c 'kill -KILL -- "-$0"' "$1" 2>/dev/null || true; }

# Takes a job, a seed and, if the run may stop the job, the seconds that are left.
run_job() {
  local log=$state/$1.log start_s=$SECONDS left_s=${3:-$job_s_max} status=0 pid
  ((left_s > 0)) || return 0
  echo "== $1: SEXTON_TEST_SEED=$2 ${commands[$1]}"
  # timeout gives the job its own process group, and passes a signal on to all of it.
  SEXTON_TEST_SEED=$2 timeout --kill-after=20 $((left_s < job_s_max ? left_s : job_s_max)) bash -c "${commands[$1]}" >"$log" 2>&1 &
  pid=$!
  trap 'kill "$pid"; wait "$pid" || true; kill_group "$pid"; exit 130' TERM
  wait "$pid" || status=$?
  trap - TERM
  kill_group "$pid"
  if ((status == 124 || status == 137)); then
    if ((left_s < job_s_max && SECONDS >= end_s)); then echo "$1 was stopped at the time limit, without a result." && return; fi
    echo "The job was killed after $(minutes_and_seconds $((SECONDS - start_s)))." >>"$log"
  fi
  # The random tests leave the search for mutants to a release, and count those as skipped.
  if ((status == 0)) && ! skips_in "$log" '[0-9] skipped'; then
    echo "$1 has passed after $(minutes_and_seconds $((SECONDS - start_s)))."
    echo "$1" >>"$state/passed"
    record_pass "$1.$2"
  else
    record_failure "$1.$2" "$log"
    tail -n 20 "$log"
    print_failed_job "$1" "$2"
    sits_out[$1]=true
  fi
}

# Takes a lane and the greatest number of rounds. A job that has failed sits out, so that a broken one cannot fill the disk with logs.
run_lane() {
  local name round left_s has_jobs=true
  local -A sits_out=()
  if [[ $1 == background ]]; then lower_priority; fi
  for ((round = 0; round < $2 && (round == 0 || SECONDS < end_s); round++)); do
    $has_jobs || break
    has_jobs=false
    for name in "${chosen[@]}"; do
      [[ ${lanes[$name]} == "$1" && -z ${sits_out[$name]:-} ]] || continue
      has_jobs=true
      # The first round always finishes. Otherwise a slow machine would never reach the last jobs.
      left_s=$((round == 0 ? job_s_max : end_s - SECONDS))
      run_job "$name" $(((first_seed - 1 + round * seeds_per_round) % 999999999 + 1)) "$left_s"
    done
  done
}

run_rounds() {
  local background_pid
  start_lane run_lane alone 1
  wait $!
  start_lane run_lane background "$1"
  background_pid=$!
  start_lane run_lane foreground "$1"
  wait $!
  wait "$background_pid"
}

repeatable_failures() {
  local failure
  for failure in $(failures); do if is_repeatable "$failure"; then echo "$failure"; fi; done
}

repeat_failures() {
  local failure
  local -A sits_out=()
  for failure in $(repeatable_failures); do run_job "${failure%.*}" "${failure##*.}"; done
}

# Fails unless a release may go ahead.
print_status() {
  local failure minutes=0
  if [[ -f $(minutes_file) ]]; then minutes=$(awk '{ sum += $1 } END { print sum + 0 }' "$(minutes_file)"); fi
  echo "Since the last release, the soak has run all its jobs for $minutes minutes. A release needs $minutes_for_release."
  print_causes
  for failure in $(failures); do print_failed_job "${failure%.*}" "${failure##*.}"; done
  ((minutes >= minutes_for_release)) && [[ -z $(failures) ]]
}

# Runs of some jobs must not add up to an hour.
has_result_of_every_job() {
  local name
  for name in "${names[@]}"; do grep -qx "$name" "$state/passed" || compgen -G "$state/failed/$name.*" >/dev/null || return; done
}

# Exits with 0 if no failure is open, with 1 if one is, and with 2 if it cannot begin.
run_jobs() {
  local minutes=$minutes_for_release rounds_max=100000 is_repeat=false chosen=() name missing start_s end_s
  local first_seed=${SEXTON_TEST_SEED:-$(((RANDOM << 15 | RANDOM) % 999999999 + 1))}
  while (($# > 0)); do
    case $1 in
      --status) print_status && exit || exit ;;
      --explain)
        explain '.ci/soak --explain JOB.SEED CAUSE' "${@:2}"
        print_status || [[ -z $(failures) ]]
        exit
        ;;
      --failed) is_repeat=true ;;
      --once) rounds_max=1 ;;
      --minutes)
        [[ ${2:-} =~ ^[1-9][0-9]{0,3}$ ]] || refuse "--minutes must be a whole number from 1 to 9999, but is '${2:-}'."
        minutes=$2 && shift
        ;;
      *)
        [[ -n $1 && -n ${lanes[$1]:-} ]] ||
          refuse "There is no job or flag '$1'." "Usage: .ci/soak [--minutes N] [--once] [JOB...] | --failed | --status | --explain JOB.SEED CAUSE" \
            "The jobs are: ${names[*]}"
        chosen+=("$1")
        ;;
    esac
    shift
  done
  if $is_repeat; then
    ((${#chosen[@]} == 0)) || refuse '--failed repeats all failures, and takes no job.'
    mapfile -t chosen < <(repeatable_failures | sed 's/\.[0-9]*$//' | uniq)
  elif ((${#chosen[@]} == 0)); then
    chosen=("${names[@]}")
  fi
  missing=$(for name in "${chosen[@]}"; do print_missing "$name" "${needs[$name]}"; done)
  [[ -z $missing ]] || refuse "$missing" "No job has run. You can choose among: ${names[*]}"

  install_packages
  build
  mkdir -p "$state"
  : >"$state/passed"
  start_s=$SECONDS end_s=$((SECONDS + minutes * 60))
  if $is_repeat; then
    start_lane repeat_failures
    wait $!
  else
    run_rounds "$rounds_max"
    if has_result_of_every_job; then echo $(((SECONDS - start_s) / 60)) >>"$(minutes_file)"; fi
  fi

  printf '\n%-12s %s\n' job 'rounds passed'
  for name in "${chosen[@]}"; do printf '%-12s %d\n' "$name" "$(grep -cx "$name" "$state/passed")"; done
  echo
  print_status || [[ -z $(failures) ]]
}
