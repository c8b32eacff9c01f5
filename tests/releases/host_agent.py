"""The agent of some release on a pretend host, and what stands for LVM there."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from calamari_demo.rack import RackHost
from tests.fixtures.systemd.guest import Guest

from .released import HERE

KEY = "AQAAAAAAAAAAABAAbWFkZS11cC1jZXBoLWtleQ=="
"""Stands for every key of Ceph in what is stored."""
ASKED = "/run/ceph-volume.asked"
CEPH_VOLUME = f"""\
#!/bin/bash
# Pretend hosts have no device-mapper: `lvm prepare` and `lvm activate` make an OSD in memory.
set -e
case " $* " in
*" lvm prepare "*)
  [[ $* =~ --osd-fsid\\ ([^ ]+) ]]
  echo '{{"cephx_secret": "{KEY}"}}' | ceph osd new "${{BASH_REMATCH[1]}}" -i - ;;
*" lvm activate "*)
  echo "$*" >>{ASKED}
  id=${{*: -2:1}} uuid=${{*: -1}}
  place=/var/lib/ceph/osd/ceph-$id
  [ ! -e "$place/ready" ] || exit 0
  mkdir -p "$place"
  mountpoint -q "$place" || mount -t tmpfs tmpfs "$place"
  printf '[osd.%s]\\nkey = {KEY}\\n' "$id" >"$place/keyring"
  chown -R ceph:ceph "$place"
  ceph-osd --mkfs --id "$id" --osd-uuid "$uuid" --osd-objectstore memstore --no-mon-config \\
    --log-file '' --setuser ceph --setgroup ceph ;;
*) exec /usr/sbin/ceph-volume "$@" ;;
esac
"""
VOLUME = """
echo 'global { activation = 0 }' >/etc/lvm/lvm.conf
vgcreate ceph-$3 $0
lvcreate --extents 100%VG --name osd-block-$3 ceph-$3 --addtag ceph.type=block \\
  --addtag ceph.cluster_fsid=$1 --addtag ceph.osd_id=$2 --addtag ceph.osd_fsid=$3
"""


class HostAgent:
    """`tree` is a clone of the release, as the host sees it."""

    def __init__(self, host: RackHost | Guest, tree: Path) -> None:
        self.host = host
        self._tree = tree

    def ask(self, function: str, *arguments: Any) -> Any:
        """What `ceph_daemon.report` or the like returns."""
        words = ("/usr/bin/python3", "-", str(self._tree), function, json.dumps(arguments))
        program = (HERE / "on_host.py").read_text()
        return json.loads(self.host.run(*words, stdin=program, timeout=400).stdout)

    def do(self, function: str, **arguments: Any) -> Any:
        """The whole answer of a function of `ceph_daemon` that succeeds."""
        answer = self.ask(f"ceph_daemon.{function}", arguments)
        assert not answer["error"], f"{answer['error_status']}\n{self._monitor_log()}"
        return answer

    def _monitor_log(self) -> str:
        """The host is gone by the time somebody reads the failure."""
        script = "date; pgrep -a ceph-mon; find /var/log/ceph -name '*mon*' | xargs -r tail -n 40"
        return str(self.host.run("sh", "-c", script, check=False).stdout)

    def stand_in_for_lvm(self) -> None:
        script = 'cat >"$0" && chmod 755 "$0"'
        self.host.run("sh", "-c", script, "/usr/local/sbin/ceph-volume", stdin=CEPH_VOLUME)

    def tag_volume(self, disk: str, fsid: str, osd: int, uuid: str) -> None:
        """Without device-mapper LVM keeps its books, though no volume can be opened."""
        self.host.run("sh", "-ec", VOLUME, disk, fsid, str(osd), uuid)
