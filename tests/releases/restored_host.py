"""The managed host of a release's set, restored with real daemons.

Its files are those of then. The monitor's store and the raw OSD's disk are made by this machine's Ceph.
`start_osd.py` is today's, as after the creation of any OSD: the other units keep their command lines.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from calamari_demo.rack import Rack, RackHost, unmet_prerequisite
from calamari_demo.rack.overlay import populate_upper
from tests.fixtures.systemd.guest import Guest, guest

from . import host_files
from .host_agent import HostAgent
from .released import REPOSITORY

HOME = "/var/lib/calamari-agent"
OF_THE_SUPERVISOR = tuple(f"{HOME}/{name}" for name in ("units", "states", "output", "supervisor"))
START_OSD = REPOSITORY / "salt/_utils/calamari_agent/managing/standalone/start_osd.py"
CEPHS_OWN = """
set -e
fsid=$0 address=$1 osd=$2 uuid=$3 disk=$4
cd /var/lib/ceph/$fsid
install -d -o ceph -g ceph new new/mon new/osd
cat mon.a/keyring - >new/keyring
monmaptool --create --fsid $fsid --enable-all-features --addv a $address new/monmap
chown ceph: new/* $disk
as_ceph='--setuser ceph --setgroup ceph --no-mon-config --log-file /dev/null'
ceph-osd --mkfs --id $osd --osd-uuid $uuid --osd-objectstore bluestore --osd-data $PWD/new/osd \
  --bluestore-block-path $disk $as_ceph &
ceph-mon --mkfs --id a --monmap new/monmap --keyring new/keyring --mon-data $PWD/new/mon $as_ceph
mv new/mon/store.db mon.a
wait $!
rm -r new
"""


@contextmanager
def under_systemd(kept: dict[str, Any], directory: Path) -> Iterator[HostAgent]:
    """The daemons that ran then have been started by their units of then."""
    files = {k: v for k, v in kept["files"].items() if not k.startswith(OF_THE_SUPERVISOR)}
    for name, text in kept["systemd"].items():
        files[f"/etc/systemd/system/{name}"] = {"access": "644 root", "text": text}
    with guest(directory, fqdn=kept["report"]["fqdn"]) as host:
        address = f"{kept['report']['address']}/24"
        entrance = ["nsenter", f"--net={host.network}"]
        processes.run([*entrance, "ip", "address", "add", address, "dev", "rack"])
        host_files.lay_out(files, host.home / "upper")
        agent = _boot(host, kept, Path("/opt/calamari"))
        running = [row for row in kept["report"]["daemons"] if row["state"] == "running"]
        units = [f"calamari-{row['fsid']}-{row['type']}.{row['id']}.service" for row in running]
        host.run("systemctl", "enable", "--now", *units)
        yield agent


@contextmanager
def supervised(kept: dict[str, Any], directory: Path) -> Iterator[HostAgent]:
    """The daemons that ran then have been started by the supervisor of then. There is no minion."""
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    rack = Rack(directory, hosts=1)
    host = rack.hosts["n1"]
    try:
        host.salt_dir.mkdir(parents=True)
        rack.switch.start()
        populate_upper(host.home / "upper", host.fqdn, {host.fqdn: host.address})
        host_files.lay_out(kept["files"], host.home / "upper")
        (host.home / "upper/etc/salt/cache").rename(host.salt_dir / "cache")
        agent = _boot(host, kept, REPOSITORY)
        start = f"setsid -f /usr/bin/python3 -I -S {HOME}/supervisor.py {HOME} >/dev/null 2>&1"
        host.run("sh", "-c", start)
        yield agent
    finally:
        rack.destroy()


def _boot(host: RackHost | Guest, kept: dict[str, Any], tree: Path) -> HostAgent:
    disk, second = host.add_disk(), host.add_disk()
    host.boot()
    if isinstance(host, RackHost):
        host.kill_minion()
    agent = HostAgent(host, tree)
    agent.stand_in_for_lvm()
    host.run("tee", f"{HOME}/start_osd.py", stdin=START_OSD.read_text())
    mon, raw = record_of(kept, "mon"), record_of(kept, "osd", "raw")
    if any(each["lvs"] for each in kept["report"]["disks"]):
        lvm = record_of(kept, "osd", "lvm")
        agent.tag_volume(second, mon["fsid"], int(lvm["id"]), lvm["options"]["uuid"])
    given = (mon["fsid"], mon["address"], raw["id"], raw["options"]["uuid"], disk)
    host.run("sh", "-c", CEPHS_OWN, *given, stdin=kept["users"], timeout=300)
    return agent


def record_of(kept: dict[str, Any], kind: str, method: str | None = None) -> Any:
    """What the agent of then wrote down of a daemon."""
    texts = (v.get("text") for k, v in kept["files"].items() if k.startswith(f"{HOME}/daemons/"))
    records = map(json.loads, filter(None, texts))
    return next(r for r in records if (r["type"], r["options"].get("method")) == (kind, method))
