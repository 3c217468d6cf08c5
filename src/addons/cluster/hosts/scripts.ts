/**
 * The few shell scripts that run on a host, as root, before the program is there. They are constants. Files and settings arrive on
 * stdin, and an argument is only ever an id or a file name that Sexton has made.
 */
import {
  CONFIG_DIRECTORY,
  DATA_ROOT,
  DROP_IN_FILE,
  PROGRAM_ROOT,
  RESTORE_DIRECTORY,
  SERVICE_USER,
  UNIT,
} from '../layout.js';

const COMMAND_LOCK = '/run/sexton-cluster.lock';
const STEP_LOCK = '/run/sexton-cluster-step.lock';
/** Begins each line that is meant for us, because a login script may print others. */
export const LINE_MARK = 'sexton-cluster:';

/** A step of an interrupted command runs to its end. The longest is a restart that fails, and the way back. */
const AFTER_EARLIER_STEP = `exec 9>${STEP_LOCK}
flock -w 400 9 || { echo 'a step of an earlier command is still running' >&2; exit 1; }`;

/** Holds the lock while heartbeats arrive, so that it also ends if the operator's machine disappears. */
export const HOLD_LOCK = `set -e
for tool in flock timeout base64 tar gzip systemctl systemd-run; do
  command -v $tool >/dev/null || { echo "the host lacks the program $tool" >&2; exit 1; }
done
exec 8>${COMMAND_LOCK}
flock -w 5 8 || { echo '${LINE_MARK}busy'; exit 0; }
echo '${LINE_MARK}held'
while [ -n "$(timeout 60 head -c 1)" ]; do :; done`;

/** Changes nothing. Prints one line for each fact, with its name and its value in base64. */
export const READ_FACTS = `${AFTER_EARLIER_STEP}
fact() { printf '${LINE_MARK}%s ' "$1"; base64 -w0; echo; }
uname -m | fact machine
systemctl show -p ActiveState -p ExecMainStatus ${UNIT} | fact unit
pid=$(systemctl show -p MainPID --value ${UNIT})
if [ "$pid" != 0 ]; then
  readlink /proc/$pid/exe 2>/dev/null | fact executable
  cat /proc/$pid/environ 2>/dev/null | fact environment
fi
ls ${PROGRAM_ROOT} 2>/dev/null | fact programs
if [ -f ${DROP_IN_FILE} ]; then cat "$(sed -n 's/^WorkingDirectory=//p' ${DROP_IN_FILE})/program.json" 2>/dev/null | fact program; fi
if [ -e /var/lib/sexton-parseable/member/identity ]; then : | fact parseable; fi
if findmnt --fstab ${DATA_ROOT} >/dev/null 2>&1 && ! mountpoint -q ${DATA_ROOT}; then : | fact unmounted; fi
for name in sexton.env ca.crt tls.crt access.json tokens.json; do
  if [ -f ${CONFIG_DIRECTORY}/$name ]; then fact $name <${CONFIG_DIRECTORY}/$name; fi
done
for file in ${DATA_ROOT}/identity ${DATA_ROOT}/*/identity; do
  if [ -f "$file" ]; then { printf '%s\\0' "$file"; head -c 65536 "$file"; } | fact identity; fi
done
: | fact end`;

/** Reads lines with a name and its content in base64. No file is replaced before the line `end` has arrived. */
export const WRITE_FILES = `set -e; umask 077; trap '' HUP PIPE
${AFTER_EARLIER_STEP}
id ${SERVICE_USER} >/dev/null 2>&1 || useradd --system --user-group --home-dir ${DATA_ROOT} --shell /usr/sbin/nologin ${SERVICE_USER}
install -d -m 750 -o root -g ${SERVICE_USER} ${CONFIG_DIRECTORY}
cd ${CONFIG_DIRECTORY}
rm -rf .incoming; mkdir .incoming
while read -r name content && [ "$name" != end ]; do
  base64 -d >".incoming/$name" <<END
$content
END
  set -- "$@" ".incoming/$name"
done
[ "$name" = end ]
chown root:${SERVICE_USER} "$@"; chmod 640 "$@"; sync "$@"
mv -f "$@" .; sync .; rmdir .incoming`;

/** Its argument is the id of the program, and stdin has the archive. The folder gets its name only when the program has run. */
export const INSTALL_PROGRAM = `set -e; umask 022
${AFTER_EARLIER_STEP}
partial=${PROGRAM_ROOT}/.partial
rm -rf $partial; mkdir -p $partial
tar -xzf - --no-same-owner --strip-components=1 -C $partial
$partial/bin/sexton --version
sync -f $partial; mv -T $partial "${PROGRAM_ROOT}/$1"`;

/** Its argument is the id of the program. The scope takes the step out of the ssh session, whose end may kill its processes. */
export const RUN_STEP = `trap '' HUP
${AFTER_EARLIER_STEP}
cd /; exec systemd-run --quiet --collect --scope "${PROGRAM_ROOT}/$1/bin/sexton" cluster on-host`;

/** The same for a step that changes nothing, and therefore delays no later command. */
export const RUN_READING_STEP = `cd /; exec "${PROGRAM_ROOT}/$1/bin/sexton" cluster on-host`;

/** Also keeps the member from starting at the next boot. */
export const STOP_MEMBER = `set -e; trap '' HUP
${AFTER_EARLIER_STEP}
if [ "$(systemctl show -p LoadState --value ${UNIT})" != not-found ]; then systemctl disable --quiet --now ${UNIT}; fi`;

export const PREPARE_RESTORE = `set -e
${AFTER_EARLIER_STEP}
rm -rf ${RESTORE_DIRECTORY}; install -d -m 700 -o ${SERVICE_USER} -g ${SERVICE_USER} ${RESTORE_DIRECTORY}
[ -d ${DATA_ROOT} ] || mkdir -m 700 ${DATA_ROOT}
if [ "$(stat -L -c %U ${DATA_ROOT})" != ${SERVICE_USER} ]; then chown -RH ${SERVICE_USER}: ${DATA_ROOT}; fi`;

/** The argument of both is the name of a backup. The first prints it in base64 on marked lines. */
export const READ_BACKUP = `set -e; [ -f "${RESTORE_DIRECTORY}/$1" ]; base64 -w 65536 "${RESTORE_DIRECTORY}/$1" | sed 's/^/${LINE_MARK}/'`;
export const WRITE_BACKUP = `set -e; rm -f "${RESTORE_DIRECTORY}/$1"; set -C; umask 022; cat >"${RESTORE_DIRECTORY}/$1"`;
