#!/bin/bash
# Build calamari-server and calamari-agent for these suites of Debian, each in a root of its own.
#
#   packages.sh DIR bookworm trixie
#
# A root with the Python environments is kept in /var/cache/calamari/environments until the requirements change.
set -euo pipefail
[ "$(id -u)" = 0 ] || { echo "packages: run this as root, to create the build chroots" >&2; exit 1; }
umask 022
mkdir -p "$1"
out=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
scratch=$(mktemp -d -p /var/tmp)
trap 'rm -rf --one-file-system -- "$scratch"' EXIT

copy_sources() {
  mkdir -p "$root"/{opt/calamari,out}
  { git ls-files -- . ':!tests' ':!bench' ':!demo' ':!webapp/ui' ':!.*'; echo webapp/ui/dist; } |
    tar -c --mode=go=u,go-w -T - | tar -x --no-same-owner -C "$root/opt/calamari"
}

cache=/var/cache/calamari/environments
stamp=$(cat requirements/*.txt webapp/calamari_web/bootstrap/needs.py tools/debian/environments.sh | sha256sum | cut -c-12)
mkdir -p $cache
for suite; do
  root=$scratch/$suite
  exec {lock}>"$cache/$suite.lock"
  flock $lock
  if [ ! -d "$cache/$suite-$stamp" ]; then
    tools/debian/root.sh "$suite" "$root" true
    copy_sources
    tools/debian/root.sh "$suite" "$root" /opt/calamari/tools/debian/environments.sh
    rm -rf --one-file-system "$cache/$suite"-*
    mv "$root" "$cache/$suite-new"
    mv "$cache/$suite-new" "$cache/$suite-$stamp"
  fi
  cp -a "$cache/$suite-$stamp" "$root"
  exec {lock}>&-
  copy_sources
  tools/debian/root.sh "$suite" "$root" /opt/calamari/tools/debian/build.sh "$(git rev-list --count HEAD)"
  mv -v "$root"/out/*.deb "$out"
done
