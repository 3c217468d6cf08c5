#!/bin/sh
# boot.sh NAME IMAGE LAYER DIRECTORY
# The first process of a host, in its new namespaces. It becomes systemd. LAYER has what the host has changed in IMAGE.
# DIRECTORY has its data disk and its journal.
set -eu
name=$1 image=$2 layer=$3 directory=$4
umask 022
hostname "$name"

mkdir -p "$layer/work" "$layer/root" "$directory/disk" "$directory/journal"
mount -t overlay -o "lowerdir=$image,upperdir=$layer/changes,workdir=$layer/work" overlay "$layer/root"
cd "$layer/root"
mkdir -p var/lib/sexton var/log/journal
mount --bind "$directory/disk" var/lib/sexton
mount --bind "$directory/journal" var/log/journal
cp /etc/hosts etc/hosts

# The settings and the devices of the real machine are out of reach.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev/
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx

pivot_root . mnt
hash -r
umount --lazy /mnt
# systemd does this only on a real machine, and the sandbox of a unit needs it.
mount --make-rshared /
exec env -i container=sexton-tests /usr/bin/setpriv \
  --bounding-set=-audit_control,-audit_read,-mac_admin,-sys_boot,-sys_module,-sys_rawio,-sys_time,-syslog \
  /usr/lib/systemd/systemd --unit=multi-user.target
