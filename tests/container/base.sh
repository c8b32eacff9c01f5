#!/bin/bash
# Make a minimal Debian of the packages in a directory, to stand in for the base image. Needs root.
#
#   base.sh REPOSITORY TAR
#
# Its apt expects those packages in /srv/repository. It trusts whom this machine trusts, for the indexes of
# Python's and Node's packages. It has no device nodes, which a guest may not create.
set -euo pipefail
umask 022
unshare --mount mmdebstrap --mode=root --variant=apt \
  --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,man,locale}'/*' \
  --customize-hook='echo "deb [trusted=yes] copy:/srv/repository ./" >"$1/etc/apt/sources.list"' \
  --customize-hook='install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$1/usr/local/share/ca-certificates/machine.crt"' \
  '' - "deb [trusted=yes] copy:$1 ./" | mmtarfilter --path-exclude='/dev/*' >"$2"
