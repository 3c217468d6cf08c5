#!/usr/bin/env bash
# Types every command of the README and of the tours in Getting started and the client's page into one shell, in a fresh clone
# of HEAD, with the real programs that they name.
# Needs root on Linux, minio and grpcurl on the PATH, and the program of Parseable in SEXTON_TEST_PARSEABLE.
set -euo pipefail

# The README has fixed ports and paths, so it gets its own network and mounts. All its processes end with this script.
if [[ ${1:-} != inside ]]; then
  parseable=$(realpath "${SEXTON_TEST_PARSEABLE:?must name the program of Parseable}")
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  git clone --quiet "$(dirname "$0")/../../.." "$work/sexton"
  unshare --net --mount --pid --mount-proc --fork --kill-child "$0" inside "$work" "$parseable" 9</proc/self/ns/net
  exit
fi
work=$2 checkout=$2/sexton parseable=$3
ip link set lo up
for folder in /etc/default /var/lib; do mount -t tmpfs tmpfs $folder; done
export XDG_CONFIG_HOME=$work/config npm_config_prefix=$work/global PATH=$work/global/bin:$PATH
export MINIO_UPDATE=off AWS_EC2_METADATA_DISABLED=true npm_config_update_notifier=false
cd "$checkout"

# Only an installation may leave this network, to reach the registry.
npm() { if [[ $1 =~ ^(ci|install)$ ]]; then nsenter --net=/proc/self/fd/9 npm "$@"; else command npm "$@"; fi; }
sudo() { "$@"; }

# A newcomer takes both tours before the README's steps for production.
pages() {
  sed '/^## In production$/,$d' README.md
  sed -n '/^## Next$/q; /^```sh$/,$p' docs/getting-started.md
  sed '/^## Install$/,$d' docs/client.md
  sed -n '/^## In production$/,$p' README.md
}

# The lines of `sh` blocks, those after a prompt, and the commands in the text that begin with npm or echo.
commands() {
  pages | awk '/^```/ { kind = kind ? "" : substr($0, 4); next }
    kind == "sh" || (kind == "console" && sub(/^\$ /, ""))
    !kind && match($0, /`(npm|echo) [^`]*`/) { print substr($0, RSTART + 1, RLENGTH - 2) }'
}

declare -A terminals
# Takes a name, a command that keeps running, and the text with which that command is ready.
open_terminal() {
  local log=$work/$1.log
  : >"$log"
  set -m # Its own process group, as Ctrl-C needs it.
  eval "$2" &>"$log" &
  set +m
  terminals[$1]=$!
  for _ in {1..600}; do
    grep -m 1 "$3" "$log" && return
    kill -0 "${terminals[$1]}" || break
    sleep 0.5
  done
  cat "$log"
  return 1
}

press_ctrl_c() {
  [[ ${terminals[$1]:-} ]] || return 0
  kill -INT -- "-${terminals[$1]}"
  while kill -0 -- "-${terminals[$1]}" 2>/dev/null; do sleep 0.2; done
  unset "terminals[$1]"
}

start_parseable() {
  printf '%s\n' P_USERNAME=admin P_PASSWORD=for-the-readme P_ADDR=127.0.0.1:8000 "P_FS_DIR=$work/data" \
    "P_STAGING_DIR=$work/staging" P_CHECK_UPDATE=false P_SEND_ANONYMOUS_USAGE_DATA=false >/etc/default/parseable
  # shellcheck disable=SC2046 # Each line is one variable.
  (cd "$work" && exec env -i HOME="$work" $(</etc/default/parseable) "$parseable" local-store) &>"$work/parseable.log" &
}

mapfile -t lines < <(commands)
for line in "${lines[@]}"; do
  echo "\$ $line"
  case $line in
    'npm test') echo 'The step ci runs this.' ;;
    'npm start'*) press_ctrl_c cluster && open_terminal cluster "$line" 'Press Ctrl-C' ;;
    'npm run -s example') open_terminal example "$line" '^stored ' && press_ctrl_c example ;;
    *'node upload.mjs'*) sed '1,/^```js$/d; /^```$/,$d' <"$checkout"/docs/client.md >upload.mjs && eval "$line" ;;
    # Both sections that install the command begin in a new terminal, and on another machine.
    *'npm link') press_ctrl_c cluster && unset SEXTON_ENDPOINTS && rm -rf "$XDG_CONFIG_HOME" && cd "$checkout" && eval "$line" ;;
    'sexton cluster apply') echo 'It needs hosts, so test/system/hosts runs it.' ;;
    'sexton parseable run'*) start_parseable && open_terminal cluster "$line" 'Sexton is running' ;;
    *) eval "$line" ;;
  esac </dev/null || {
    echo "FAILED: $line"
    exit 1
  }
done

# The README ends with a gateway through which deletes can be undone.
for method in PUT DELETE; do
  curl -fsS -u admin:for-the-readme -X $method http://127.0.0.1:8080/api/v1/logstream/trial && echo || exit
done
sexton stream undelete trial
press_ctrl_c cluster
echo "All ${#lines[@]} commands of the README work."
