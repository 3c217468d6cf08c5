#!/bin/sh
# network.sh DIRECTORY COMMAND...
# The first process in the namespaces of a run. It makes the bridge and the names of the hosts, and then runs COMMAND.
set -eu
directory=$1
shift

ip link set lo up
# Without an address of its own, a bridge changes it whenever a host comes or goes.
ip link add hosts address 02:00:00:00:01:01 type bridge
ip address add 10.77.0.1/24 dev hosts
ip link set hosts up

printf '127.0.0.1 localhost\n10.77.0.1 store\n' >"$directory/names"
for n in 1 2 3 4 5; do echo "10.77.0.1$n sexton-$n"; done >>"$directory/names"
mount --no-mtab --bind "$directory/names" /etc/hosts

# `ip netns` keeps its names in /run. The temporary files of killed commands also end with it.
mount --no-mtab -t tmpfs tmpfs /run
export TMPDIR=/run
# What a host writes outside its data disk and its journal stays in memory.
mkdir "$directory/memory"
mount --no-mtab -t tmpfs tmpfs "$directory/memory"

# This shell does not exec, because somebody must reap orphans.
"$@"
exit
