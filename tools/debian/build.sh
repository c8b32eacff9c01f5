#!/bin/bash
# Run by packages.sh in a throwaway root that has the environments of environments.sh, and packs them with
# Calamari's code. The argument is the packages' revision.
set -euo pipefail
[ -e /etc/dpkg/dpkg.cfg.d/throwaway ] || { echo "this takes /opt/calamari apart: use make packages" >&2; exit 2; }
cd /opt/calamari
.venv/bin/python tools/link_packages.py package
say() { .venv/bin/python -c "$1"; }
. /etc/os-release
version=$(say 'import cthulhu; print(cthulhu.__version__.replace(".dev", "~dev"))')-$1+deb$VERSION_ID
minor=$(say 'import sys; print(sys.version_info.minor)')
# Its name differs between Debian's releases
libldap=$(dpkg-query -W -f '${Depends}' libldap-dev | grep -o '^libldap[^ ]*')

begin() {
  stage=/stage/$1
  mkdir -p "$stage"/{opt,usr/bin,usr/lib/systemd/system}
  cp -r "tools/debian/$1" "$stage/DEBIAN"
  install -D -m 644 LICENSE "$stage/usr/share/doc/$1/copyright"
}

pack() {
  mv "$1" "$stage/opt/"
  sed -i -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$(dpkg --print-architecture)/" \
    -e "s/@SIZE@/$(du -sk "$stage" | cut -f1)/" -e "s/@LIBLDAP@/$libldap/" \
    -e "s/@PYTHON@/python3 (>= 3.$minor), python3 (<< 3.$((minor + 1)))/" "$stage/DEBIAN/control"
  dpkg-deb --root-owner-group -Zzstd --build "$stage" /out
}

begin calamari-agent
agent=/opt/calamari-agent
say "import runpy; print(runpy.run_path('webapp/calamari_web/bootstrap/minion.py')['UNIT'].format(environment='$agent'))" |
  sed 1d >"$stage/usr/lib/systemd/system/salt-minion.service"
cp minion/lean_salt_minion.py $agent/bin/salt-minion-lean
ln -s $agent/bin/salt-{minion,call} "$stage/usr/bin/"
pack $agent

begin calamari-server
.venv/bin/python -m compileall -q --invalidation-mode checked-hash api client rest-api webapp cthulhu
.venv/bin/uv pip uninstall --quiet --python .venv uv
install -D -m 644 -t "$stage/etc/calamari" conf/calamari.conf
install -D -m 644 -t "$stage/etc/salt/master.d" conf/salt/master.d/calamari.conf
echo '# Settings are in master.d/' >"$stage/etc/salt/master"
find "$stage/etc" -type f -printf '/etc/%P\n' >"$stage/DEBIAN/conffiles"
install -m 644 conf/systemd/*.{service,target} "$stage/usr/lib/systemd/system/"
cp -r conf/systemd/ceph-crash.service.d "$stage/usr/lib/systemd/system/"
install -D -m 644 conf/systemd/calamari.sysusers "$stage/usr/lib/sysusers.d/calamari.conf"
install -D -m 644 conf/systemd/calamari.tmpfiles "$stage/usr/lib/tmpfiles.d/calamari.conf"
ln -s /opt/calamari/.venv/bin/{calamari,calamari-ctl,salt,salt-key} "$stage/usr/bin/"
rm -r tools Makefile
cd /
pack /opt/calamari
