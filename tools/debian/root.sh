#!/bin/bash
# Run a command in a minimal Debian of its own, which is made in DIR unless it is there. Needs root.
#
#   root.sh bookworm|trixie DIR COMMAND...
#
# Its mounts end with the command, so that `rm -r DIR` is safe at any time.
set -euo pipefail
. "$(dirname "$0")/../apt.sh"
suite=$1 dir=$(realpath -m "$2")
shift 2
base=/var/cache/calamari/roots/$suite

if [ ! -d "$dir/usr" ]; then
  mkdir -p "${base%/*}"
  exec {lock}>"$base.lock"
  flock $lock
  if [ ! -d "$base" ]; then
    command -v debootstrap >/dev/null ||
      { when_apt_is_free apt-get update -qq && when_apt_is_free apt-get install -qq -y debootstrap; }
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/*$' | sed -n 1p)
    rm -rf "$base.new"
    mkdir -p "$base.new"
    unshare --mount debootstrap --variant=minbase "$suite" "$base.new" "$mirror" >&2
    mv "$base.new" "$base"
  fi
  exec {lock}>&-
  mkdir -p "$dir"
  cp -a "$base/." "$dir"
  # It reaches what this machine reaches, and trusts whom this machine trusts
  for file in /etc/{hosts,resolv.conf,ssl/certs/ca-certificates.crt}; do install -D -m 644 $file "$dir$file"; done
  install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$dir/usr/local/share/ca-certificates/machine.crt"
  echo force-unsafe-io >"$dir/etc/dpkg/dpkg.cfg.d/throwaway"
fi
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive
unset LC_ALL PYTHONPATH PYTHONDONTWRITEBYTECODE CALAMARI_CONFIG DJANGO_SETTINGS_MODULE
# pivot_root and not chroot, below which no further mount namespaces can be made
exec unshare --mount sh -ec '
  mount --bind "$0" "$0"
  cd "$0"
  for place in proc sys dev; do mount --rbind /$place $place; done
  pivot_root . mnt
  umount --lazy /mnt
  exec "$@"' "$dir" "$@"
