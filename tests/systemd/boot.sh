#!/bin/bash
# Boot a guest with systemd-nspawn. guest.py runs this in a new mount namespace: no mount outlives it.
#
#   boot.sh HOME IMAGE CHECKOUT CGROUP NSPAWN-OPTION...
set -euo pipefail
home=$1 image=$2 checkout=$3 cgroup=$4
shift 4

layer() { # LOWER NAME TARGET: what the guest writes goes to HOME/NAME
  mkdir -p "$home/$2" "$home/$2.work" "$3"
  mount -t overlay -o "lowerdir=$1,upperdir=$home/$2,workdir=$home/$2.work" overlay "$3"
}
umask 022
layer "$image" upper "$home/root"
layer "$checkout" checkout "$home/root/opt/calamari"

# The guest gets cgroups of version 2 alone, also where the machine has both: one subtree is then all
# that it can leave behind
echo $$ >"$cgroup/cgroup.procs"
[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup

# nspawn keeps locks here. The disks get nodes of their own, because the guest changes their owner.
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/disks
for file in "$home"/disks/loop*; do
  [ -e "$file" ] || continue
  name=${file##*/}
  cp -a "/dev/$name" "/run/$name"
  ln -s "/sys/devices/virtual/block/$name" /run/disks
  set -- "$@" "--bind=/run/$name:/dev/$name"
done

# The masked units would deal with the machine's kernel
exec systemd-nspawn --boot --directory="$home/root" --register=no --keep-unit --settings=no \
  --resolv-conf=off --timezone=off --link-journal=no --console=read-only \
  --drop-capability=CAP_MKNOD --bind-ro=/run/disks:/run/disks "$@" \
  systemd.mask={nvmf-autoconnect,nvmefc-boot-connections,blk-availability,lvm2-monitor}.service
