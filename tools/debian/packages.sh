#!/bin/bash
# Build calamari-server and calamari-agent for these suites of Debian, each in a root of its own.
#
#   packages.sh DIR bookworm trixie
set -euo pipefail
[ "$(id -u)" = 0 ] || { echo "packages: only root can make the systems in which they are built" >&2; exit 1; }
umask 022
mkdir -p "$1"
out=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
scratch=$(mktemp -d -p /var/tmp)
trap 'rm -rf --one-file-system -- "$scratch"' EXIT
for suite; do
  root=$scratch/$suite
  tools/debian/root.sh "$suite" "$root" mkdir /opt/calamari /out
  { git ls-files -- . ':!tests' ':!bench' ':!webapp/ui' ':!.*'; echo webapp/ui/dist; } |
    tar -c --mode=go=u,go-w -T - | tar -x --no-same-owner -C "$root/opt/calamari"
  tools/debian/root.sh "$suite" "$root" /opt/calamari/tools/debian/build.sh "$(git rev-list --count HEAD)"
  mv -v "$root"/out/*.deb "$out"
done
