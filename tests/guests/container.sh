#!/bin/bash
# Boot a machine with systemd-nspawn. container.py runs this in new mount and pid namespaces: nothing outlives it.
#
#   container.sh NAME CGROUP        in the machine's directory, and in the bridge's network namespace
set -euo pipefail
name=$1 cgroup=$2
umask 022
mkdir -p lower upper/etc work root
mount -o loop,ro,noload base.img lower
mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay root
echo "$name" >root/etc/hostname
# It lists none of this machine's disks, and has no node of one
printf 'none /sys/%s tmpfs ro\n' block class/block >root/etc/fstab

echo $$ >"$cgroup/cgroup.procs"
[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs /run
ip netns add own
# The same hardware address at every boot, or the others' ARP caches hide the machine for a minute
mac=$(echo "$name" | md5sum | sed -E 's/(..)(..)(..).*/52:54:01:\1:\2:\3/')
ip link add "to-$name" master br0 up type veth peer name eth0 address "$mac" netns own
exec systemd-nspawn --boot --directory=root --machine="$name" --register=no --keep-unit --settings=no \
  --network-namespace-path=/run/netns/own --capability=CAP_NET_ADMIN \
  --resolv-conf=off --timezone=off --link-journal=no --console=read-only --drop-capability=CAP_MKNOD
