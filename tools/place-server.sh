#!/bin/bash
# The last step of `install.sh server`: install the configuration, user, units and commands.
set -euo pipefail
cd "$(dirname "$0")/.."
venv=$PWD/.venv

# Never overwrite the operator's file: when it differs, ours is installed beside it.
place_settings() {
  if [ ! -e "$2" ]; then
    install -D -m 644 "$1" "$2"
  elif ! cmp -s "$1" "$2"; then
    install -m 644 "$1" "$2.new"
    echo "==> Kept your $2; this version's default is $2.new"
  fi
}

place_settings conf/calamari.conf /etc/calamari/calamari.conf
place_settings conf/salt/master.d/calamari.conf /etc/salt/master.d/calamari.conf
[ -e /etc/salt/master ] || echo '# Settings are in master.d/' >/etc/salt/master
install -D -m 644 conf/systemd/calamari.sysusers /usr/lib/sysusers.d/calamari.conf
install -D -m 644 conf/systemd/calamari.tmpfiles /usr/lib/tmpfiles.d/calamari.conf
systemd-sysusers calamari.conf
systemd-tmpfiles --create calamari.conf
for unit in conf/systemd/*.service conf/systemd/*.target; do
  # A salt-master that was here before keeps its own
  [ ! -e "/lib/systemd/system/${unit##*/}" ] || continue
  install -m 644 "$unit" /etc/systemd/system/
done
install -D -m 644 -t /etc/systemd/system/ceph-crash.service.d conf/systemd/ceph-crash.service.d/calamari.conf
[ ! -d /run/systemd/system ] || systemctl daemon-reload
for program in calamari calamari-ctl salt salt-key; do
  [ -e /usr/bin/$program ] || ln -sfn "$venv/bin/$program" /usr/local/bin/$program
done
setpriv --reuid calamari --regid calamari --clear-groups "$venv/bin/python" -c 'import cthulhu' ||
  { echo "install: the user calamari cannot read $PWD: chmod -R a+rX $PWD" >&2; exit 1; }
