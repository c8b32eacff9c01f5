#!/bin/bash
# Python 3.9, the oldest that Ceph hosts may have, for the tests. Prints the path of its interpreter.
#
#   python39.sh DIR
#
# DIR/root gets the packages of Debian 11, only unpacked: Python, venv, and the bindings of librados,
# which use this machine's library. About 40 MB, fetched once. Needs root and apt. Run the interpreter
# with LD_LIBRARY_PATH=DIR/root/libraries.
set -euo pipefail
. "$(dirname "$0")/apt.sh"
[ $# = 1 ] || { sed -n '2,/^set/{/^set/d;s/^# \?//;p}' "$0" >&2; exit 2; }
mkdir -p "$1"
dir=$(cd "$1" && pwd)
root=$dir/root apt=$dir/apt
# The last three are the libraries that later releases of Debian no longer have
packages=(python3.9-minimal libpython3.9-minimal libpython3.9-stdlib python3.9-venv python3-distutils
  python-pip-whl python3-rados libssl1.1 libffi7 libmpdec3)

fetch() {
  fetch_private_lists bullseye "$apt"
  (cd "$apt" && APT_CONFIG=$apt/conf apt-get download -qq "${packages[@]}")
}

exec 9>"$dir/lock"
flock 9
if [ "$(cat "$dir/packages" 2>/dev/null)" != "${packages[*]}" ]; then
  rm -rf "$dir/packages" "$root" "$apt"
  fetch >&2
  for package in "$apt"/*.deb; do dpkg-deb -x "$package" "$root"; done
  sed -i "s#/usr/share/python-wheels#$root&#" "$root/usr/lib/python3.9/ensurepip/__init__.py"
  ln -s "$(dirname "$(find "$root" -name 'libssl.so.1.1')")" "$root/libraries"
  rm -r "$apt"
  echo "${packages[*]}" >"$dir/packages"
fi
echo "$root/usr/bin/python3.9"
