#!/bin/bash
# boot.sh ROOT HOSTS NODE PROGRAM...
# Turns the directory ROOT into a machine, and keeps its namespaces alive. Of the real machine it sees only /usr, Node and the
# directories PROGRAM, all read-only. A command of the manual can therefore change nothing outside ROOT.
set -eu
root=$1 hosts=$2 node=$3
shift 3
umask 022

share() {
  local target=$root${2:-$1}
  if [ -d "$1" ]; then mkdir -p "$target"; else install -D /dev/null "$target"; fi
  mount --no-mtab --bind -o ro "$1" "$target"
}

mkdir -p "$root"/{etc/systemd/system,var/lib,var/log,opt,proc,root,run,local/bin}
mkdir -m 1777 "$root/tmp"
for path in /usr /bin /sbin /lib /lib64 /etc/alternatives /etc/ssl/openssl.cnf /dev/null /dev/urandom "$@"; do
  if [ -e "$path" ]; then share "$path"; fi
done
mount --no-mtab --bind "$root/local" "$root/usr/local"
mount --no-mtab -t proc proc "$root/proc"
ln -s /proc/self/fd "$root/dev/fd"
share "$node" /usr/local/bin/node
share "$hosts" /etc/hosts
install "$(dirname "$0")"/stand-ins/* "$root/local/bin/"
echo 'root:x:0:0::/root:/bin/bash' >"$root/etc/passwd"
echo 'root:x:0:' >"$root/etc/group"
echo 'USERGROUPS_ENAB yes' >"$root/etc/login.defs"
echo 'hosts: files' >"$root/etc/nsswitch.conf"
ip link set lo up
exec chroot "$root" sh -c 'cd /root && touch /run/booted && exec sleep infinity'
