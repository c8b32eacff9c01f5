#!/bin/bash
# Boot the server with systemd-nspawn. server.py runs this in new mount and pid namespaces: nothing outlives it.
#
#   server.sh CGROUP        in the server's directory
set -euo pipefail
umask 022
mkdir -p lower upper/etc work root
mount -o loop,ro,noload images/bare.img lower
mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay root
echo calamari >root/etc/hostname
# It lists none of this machine's disks, and has no node of one
printf 'none /sys/%s tmpfs ro\n' block class/block >root/etc/fstab

echo $$ >"$1/cgroup.procs"
[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs /run
# The network is set up, and shared with the guests' bridge
ln -sf /dev/null root/etc/systemd/system/systemd-networkd.service
ln -sf /dev/null root/etc/systemd/system/systemd-networkd.socket
ln -sf /dev/null root/etc/systemd/system/systemd-networkd-wait-online.service
exec systemd-nspawn --boot --directory=root --machine=calamari --register=no --keep-unit --settings=no \
  --resolv-conf=off --timezone=off --link-journal=no --console=read-only --drop-capability=CAP_MKNOD
