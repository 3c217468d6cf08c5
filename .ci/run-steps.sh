# shellcheck shell=bash
# Runs the steps of .ci/release, which sources this file, and remembers those that have passed.
#
#   step NAME COMMAND --files GROUPS [--code-blocks PAGES] [--needs WORDS] [--may-skip REGEX]
#
#   --files        What the step depends on: groups of git pathspecs, separated by semicolons. An exclusion applies to its group.
#   --code-blocks  Pages whose code blocks the step runs. Their other text does not count.
#   --needs        Programs on the PATH, variables (in capitals), or anything else for which a function has_WORD exists.
#   --may-skip     A line of output that reports a skip fails the step, unless it matches this expression.

state=.tmp/release
skip_pattern='SKIPPED|NOT TESTED|WAS NOT CHECKED|[1-9][0-9]* skipped'
names=() commands=() files=() code_blocks=() needs=() may_skip=()

refuse() {
  printf '%s\n' "$@" >&2
  exit 2
}

step() {
  local at=${#names[@]}
  names[at]=$1 commands[at]=$2 code_blocks[at]='' needs[at]='' may_skip[at]='^$'
  shift 2
  while (($# > 0)); do
    case $1 in
      --files) files[at]=$2 ;;
      --code-blocks) code_blocks[at]=$2 ;;
      --needs) needs[at]=$2 ;;
      --may-skip) may_skip[at]=$2 ;;
      *) refuse "The step ${names[at]} has the unknown option $1." ;;
    esac
    shift 2
  done
}

uncommitted() { git status --porcelain --untracked-files=normal -- "$@"; }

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

# Prints the name of the file that exists if the step has passed with its present inputs. The file holds the seconds that it took.
record_of() {
  local hash
  hash=$(inputs_of "$1" | git hash-object --stdin) || refuse "The files of the step ${names[$1]} cannot be read."
  echo "$state/${names[$1]}.$hash"
}

# Prints a line if the step lacks something.
missing_for() {
  local need missing=''
  for need in ${needs[$1]}; do
    if declare -F "has_$need"; then
      "has_$need"
    elif [[ $need =~ ^[A-Z0-9_]+$ ]]; then
      [[ -n ${!need:-} ]]
    else
      command -v "$need"
    fi >/dev/null 2>&1 || missing+=" $need"
  done
  [[ -z $missing ]] || echo "${names[$1]} needs:$missing"
}

# Sets `failure` to the reason if the step does not pass.
run_step() {
  local log=$state/${names[$1]}.log start_s=$SECONDS record skips
  record=$(record_of "$1")
  printf '\n== %s: %s\n' "${names[$1]}" "${commands[$1]}"
  if ! (eval "${commands[$1]}") </dev/null 2>&1 | tee "$log"; then
    failure="it has failed. Its output is in $log"
  elif skips=$(grep -aE "$skip_pattern" "$log" | grep -avE "${may_skip[$1]}"); then
    failure="it has skipped something:"$'\n'$skips
  elif [[ $(record_of "$1") != "$record" ]]; then
    failure='its files have changed while it ran.'
  else
    echo $((SECONDS - start_s)) >"$record"
  fi
}

print_row() { printf '%-18s %-8s %4d min %02d s\n' "$1" "$2" $(($3 / 60)) $(($3 % 60)); }

# Takes the index of the step that has failed, if any. Sets `open_count` to the number of steps that have not passed.
print_table() {
  local at record total_s=0
  open_count=0
  printf '\n%-18s %-8s %13s\n' step result time
  for at in "${!names[@]}"; do
    record=$(record_of "$at")
    if [[ -f $record ]]; then
      print_row "${names[at]}" passed "$(<"$record")"
      total_s=$((total_s + $(<"$record")))
    else
      open_count=$((open_count + 1))
      printf '%-18s %s\n' "${names[at]}" "$([[ $at == "$1" ]] && echo FAILED || echo 'to do')"
    fi
  done
  print_row total '' "$total_s"
}

# Exits with 0 if the chosen steps have passed, with 1 if not, and with 2 if it cannot begin.
run_steps() {
  local is_status=false at word record missing failure='' failed_at='' open_count chosen=() open=()
  if [[ ${1:-} == --status ]]; then is_status=true && shift; fi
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
    [[ -f $record ]] || open+=("$at")
  done
  missing=$(for at in ${open[@]+"${open[@]}"}; do missing_for "$at"; done)

  if ! $is_status; then
    [[ -z $missing ]] || refuse "$missing" 'No step has run.'
    mkdir -p "$state"
    for at in ${open[@]+"${open[@]}"}; do
      run_step "$at"
      if [[ -n $failure ]]; then failed_at=$at && break; fi
    done
  fi

  print_table "$failed_at"
  echo
  [[ -z $missing ]] || echo "$missing"
  [[ -z $failure ]] || echo "The step ${names[failed_at]} has not passed: $failure"
  if ((open_count == 0)); then
    echo "Commit $(git rev-parse --short HEAD) may be released."
  else
    echo "Commit $(git rev-parse --short HEAD) may not be released yet: $open_count of ${#names[@]} steps have not passed."
  fi
  # A later step, or a commit meanwhile, may have changed the files of an earlier one.
  for at in "${chosen[@]}"; do [[ -f $(record_of "$at") ]] || exit 1; done
}
