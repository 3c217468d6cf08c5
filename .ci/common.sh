# shellcheck shell=bash
# What .ci/release and .ci/soak share: a clean environment, checks for tools, the build, and lanes that run side by side.

refuse() {
  printf '%s\n' "$@" >&2
  exit 2
}

[[ ${SEXTON_TEST_SEED:-1} =~ ^[1-9][0-9]{0,8}$ ]] ||
  refuse "SEXTON_TEST_SEED must be a whole number from 1 to 999999999, but is '$SEXTON_TEST_SEED'."

# Any setting of Sexton, of its tests or of Parseable could narrow a check without a word about it. Only paths of programs pass.
for name in ${!SEXTON_@} ${!P_@} UPDATE_MANUAL; do
  [[ $name =~ ^SEXTON_TEST_(PARSEABLE|PARSEABLE_2|CHROMIUM|SYSLOG_NG|FLUENTD|OTELCOL|FLUENT_BIT)$ ]] || export -n "${name?}"
done
export AWS_EC2_METADATA_DISABLED=true PATH=$PWD/node_modules/.bin:$PATH

has_root() { ((EUID == 0)); }
has_git-history() { [[ $(git rev-parse --is-shallow-repository) == false ]]; }
runbook_needs='root git-history chroot curl ip nsenter openssl setpriv unshare useradd'
chaos_needs='root ip tc'

# print_missing NAME WORDS prints a line if something is missing. A word is a program on the PATH, a variable (in capitals), or
# anything else for which a function has_WORD exists.
print_missing() {
  local need missing=''
  for need in $2; do
    if declare -F "has_$need"; then
      "has_$need"
    elif [[ $need =~ ^[A-Z0-9_]+$ ]]; then
      [[ -n ${!need:-} ]]
    else
      command -v "$need"
    fi >/dev/null 2>&1 || missing+=" $need"
  done
  [[ -z $missing ]] || echo "$1 needs:$missing"
}

# A result stands for the lock file, so nothing may run with other packages.
install_packages() {
  node -e '
    const installed = require("./node_modules/.package-lock.json").packages;
    const locked = require("./package-lock.json").packages;
    const isInstalled = ([path, { version, optional }]) => !path || (installed[path] ? installed[path].version === version : optional);
    process.exitCode = Object.entries(locked).every(isInstalled) && Object.keys(installed).every((path) => path in locked) ? 0 : 1
  ' 2>/dev/null || npm ci --no-audit --no-fund || refuse 'The packages cannot be installed.'
}

# Lanes share dist/. After this, a script that builds again finds nothing to write.
build() { npm run --silent build || refuse 'The program cannot be built.'; }

# skips_in LOG [REGEX] prints the lines that report a skip, except those that match. It fails if there are none.
skips_in() { grep -aE 'SKIPPED|NOT TESTED|WAS NOT CHECKED|[1-9][0-9]* skipped' "$1" | grep -avE "${2:-^$}"; }

# A failure has a name, which is JOB.SEED in the soak and STEP in a release. It has a file of that name in these folders of $state:
#   failed   its output, while it is open
#   flaky    an empty file, if its latest repeat has passed
#   closed   its output, after an explanation
failures() { [[ ! -d $state/failed ]] || ls "$state/failed"; }
has_failed() { [[ -f $state/failed/$1 ]]; }
is_flaky() { [[ -f $state/flaky/$1 ]]; }

# Takes the name and the log.
record_failure() {
  mkdir -p "$state"/{failed,flaky,closed}
  cat "$2" >>"$state/failed/$1"
  rm -f "$state/flaky/$1"
}

record_pass() { if has_failed "$1"; then touch "$state/flaky/$1"; fi; }

# Whether the job or step of this failure is still in the list.
is_repeatable() { [[ " ${names[*]} " == *" ${1%.[0-9]*} "* ]]; }

# The names of these files change when a release is added to the list, and not with a fix.
since_release() { echo "$state/$1.$(git hash-object test/released/releases.ts)"; }
print_causes() { if [[ -f $(since_release causes) ]]; then cat "$(since_release causes)"; fi; }

# explain USAGE NAME CAUSE
# Only this closes a failure. A repeat that passes explains nothing: a seed does not determine the timing, and not every edit is a fix.
explain() {
  [[ $# == 3 && $3 == *[![:space:]]* && $3 != 'THE CAUSE' ]] || refuse "Usage: $1, in your own words"
  [[ $2 != */* ]] && has_failed "$2" || refuse "There is no open failure '$2'."
  is_flaky "$2" || ! is_repeatable "$2" || refuse "$2 has not passed since its failure. Repeat it first."
  printf '%s has failed before: %s\n' "$2" "$3" >>"$(since_release causes)"
  cat "$state/failed/$2" >>"$state/closed/$2"
  rm -f "$state"/{failed,flaky}/"$2"
}

# print_failure SCRIPT NAME TITLE REPEAT_COMMAND
print_failure() {
  local output="The output of the failure is in $state/failed/$2"
  local closing="  Once you have mended the cause, or know that it lies outside the code, run: $1 --explain $2 'THE CAUSE'"
  if is_flaky "$2"; then
    printf '%s\n' "FLAKY: $3 has failed, and then passed. $output" "$closing"
  elif is_repeatable "$2"; then
    printf '%s\n' "FAILED: $3. $output" "  To repeat it: $4"
  else
    printf '%s\n' "FAILED: $3, which is no longer in the list. $output" "$closing"
  fi
}

# Runs a function in the background, in a process group that ends when this shell is interrupted.
start_lane() {
  trap 'stop_lanes; exit 130' INT TERM HUP
  set -m
  "$@" </dev/null &
  set +m
}

stop_lanes() {
  local pid
  for pid in $(jobs -pr); do kill -- "-$pid" || true; done
  wait
}

# For a lane that only computes, and has no time limits. It then gets the processor time that the other lanes leave.
lower_priority() { renice -n 19 -p "$BASHPID" >/dev/null; }

minutes_and_seconds() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }
