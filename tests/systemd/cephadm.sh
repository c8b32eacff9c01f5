#!/bin/bash
# In a guest: make a container image of the root in /srv/image, and let cephadm deploy a cluster with it.
#
#   cephadm.sh ADDRESS DISK
set -euo pipefail
address=$1 disk=$2 image=localhost/ceph:debian

# The guest may not raise its limits, and has no cgroup controllers
cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=$(ulimit -Hu):$(ulimit -Hu)"]
pids_limit = 0
END

# cephadm binds udevd's directory into the containers
mkdir -p /run/udev

# A stand-in: cephadm tunes the kernel for OSDs, and the kernel is not the guest's to change
ln -s /bin/true /usr/local/sbin/sysctl

# cephadm insists on a time service. This one asks nobody and leaves the clock alone.
echo 'local stratum 10' >/etc/chrony/chrony.conf
echo 'DAEMON_OPTS=-x' >/etc/default/chrony
mkdir -p /etc/systemd/system/chrony.service.d
printf '[Unit]\nConditionCapability=\n' >/etc/systemd/system/chrony.service.d/guest.conf
systemctl daemon-reload
systemctl restart chrony

# The manager's module needs remoto, of which Debian has no package. ceph-volume needs mount.
more=usr/lib/python3/dist-packages
mkdir -p /tmp/more/$more
tar -xf /srv/sources/remoto-*.tar.gz -C /tmp/more/$more --strip-components 1 --wildcards '*/remoto/*'
tar -c --exclude './dev/*' -C /srv/image . -C /tmp/more $more/remoto -C / usr/bin/{mount,umount} |
  podman import --quiet --change 'ENV CEPH_VOLUME_ALLOW_LOOP_DEVICES=1' - $image

# With digests cephadm would ask a registry for the image
cat >/tmp/initial.conf <<END
[global]
osd_pool_default_size = 1
[mgr]
mgr/cephadm/use_repo_digest = false
END
cephadm --image $image --retry 100 bootstrap --mon-ip "$address" --config /tmp/initial.conf --skip-pull \
  --skip-dashboard --skip-monitoring-stack --skip-firewalld
cephadm --image $image shell -- ceph orch daemon add osd "$HOSTNAME:$disk" raw
