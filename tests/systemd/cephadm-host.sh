#!/bin/bash
# In a guest: make it a host for cephadm, with a container image of the root in /srv/image.
#
#   cephadm-host.sh DISK...
set -euo pipefail
image=localhost/ceph:debian

# The image's cephadm is a zip application that brings its libraries, but names a later Python. Without
# CEPHADM_IMAGE it would ask a registry; the manager's copy of it gets the variable through SSH.
echo CEPHADM_IMAGE=$image >>/etc/environment
install /dev/stdin /usr/sbin/cephadm <<END
#!/bin/sh
CEPHADM_IMAGE=$image exec python3 /srv/image/usr/sbin/cephadm "\$@"
END

# A stand-in: cephadm passes the id of a replaced OSD as --osd-ids, which ceph-volume takes only for LVM,
# and the guest has no device-mapper
options=/usr/lib/python3/dist-packages/ceph_volume/devices/raw/common.py
sed "s/'--osd-id',/& '--osd-ids',/" /srv/image$options >/etc/containers/raw-options.py

# The guest may not raise its limits, and has no cgroup controllers
cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=$(ulimit -Hu):$(ulimit -Hu)"]
pids_limit = 0
volumes = ["/etc/containers/raw-options.py:$options:ro"]
END

# ceph-volume wants udev's record of each disk, and the guest has no udevd. A loop device has no serial
# number of its own.
mkdir -p /run/udev/data
number=0
for disk; do
  printf 'E:DEVTYPE=disk\nE:ID_MODEL=LOOP\nE:ID_SERIAL_SHORT=%s\n' "$HOSTNAME-$((++number))" \
    >"/run/udev/data/b$(cat "/sys/block/${disk##*/}/dev")"
done

# A stand-in: cephadm tunes the kernel for OSDs, and the kernel is not the guest's to change
ln -s /bin/true /usr/local/sbin/sysctl

# cephadm insists on a time service. This one asks nobody and leaves the clock alone.
echo 'local stratum 10' >/etc/chrony/chrony.conf
echo 'DAEMON_OPTS=-x' >/etc/default/chrony
mkdir -p /etc/systemd/system/chrony.service.d
printf '[Unit]\nConditionCapability=\n' >/etc/systemd/system/chrony.service.d/guest.conf
systemctl daemon-reload
systemctl restart chrony

tar -c -C /srv/image . | podman import --quiet --change 'ENV CEPH_VOLUME_ALLOW_LOOP_DEVICES=1' - $image
