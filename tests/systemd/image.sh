#!/bin/bash
# Print the directory of a Debian root with these packages, and build it unless it is cached.
#
#   image.sh              the host of `make test`: systemd and Ceph
#   image.sh PACKAGE...   any other
#
# It has this machine's release, so that the checkout's Python environment runs in it. Needs root.
set -euo pipefail
[ $# -gt 0 ] || set -- systemd-sysv dbus udev iproute2 procps curl python3 logrotate libcairo2 fonts-dejavu-core \
  ceph-base ceph-mon ceph-mgr ceph-osd $(grep -qs '^12' /etc/debian_version || echo ceph-volume)
suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
image=/var/cache/calamari/systemd/$suite-$({ cat "$0"; echo "$*"; } | sha256sum | cut -c1-12)

umask 022
mkdir -p "${image%/*}"
exec 9>"$image.lock"
flock 9
if [ ! -d "$image" ]; then
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/*$' | sed -n 1p)
  rm -rf "$image.new"
  # In a mount namespace, so that a build that is killed leaves no mount. The hook links the packages
  # that this machine has already downloaded.
  unshare --mount mmdebstrap --mode=root --variant=apt --include="$*" --skip=download/empty \
    --setup-hook='mkdir -p "$1/var/cache/apt/archives"
      ln /var/cache/apt/archives/*.deb "$1/var/cache/apt/archives" 2>/dev/null || true' \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,man,locale}'/*' \
    "$suite" "$image.new" "$mirror" >"$image.log" 2>&1 || { tail -n 30 "$image.log" >&2; exit 1; }
  mv "$image.new" "$image"
fi
echo "$image"
