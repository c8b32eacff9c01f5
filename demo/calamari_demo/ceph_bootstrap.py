"""The files that bootstrap a new cluster: keyrings, monitor map, monitor and OSD stores.

All cephx keys go into the monitors' initial store, so no `ceph auth` command is needed later.
"""

from __future__ import annotations

import sys
from pathlib import Path

from calamari_demo.ceph_conf import host_conf
from calamari_demo.cluster_spec import ClusterSpec, Host
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.keyring import Entity, write_keyring
from calamari_demo.processes import run

MGR_MODULES = Path("/usr/share/ceph/mgr")
OUR_MODULE = Path(__file__).resolve().parents[2] / "minion/mgr/calamari"
# With few modules a mgr starts sooner and needs half the memory. It requires these.
ALWAYS_ON = [
    "balancer",
    "crash",
    "devicehealth",
    "orchestrator",
    "pg_autoscaler",
    "progress",
    "rbd_support",
    "status",
    "telemetry",
    "volumes",
    "iostat",
]
FOR_STORAGE = ["nfs", "snap_schedule", "stats", "osd_perf_query"]
"""Installed, but enabled only by whoever needs them."""
# The caps that an agent needs; only `rbd` and flushing cache pools need the OSD cap. It cannot hand
# out cephx keys.
AGENT = "client.calamari"
AGENT_CAPS = {"mon": "allow rw", "mgr": "allow rw", "osd": "allow rwx"}
USERS_CAP = "allow service auth rwx"
"""The monitor cap with which it can. Only `make run` adds it."""
ADMIN_CAPS = {"mon": "allow *", "osd": "allow *", "mds": "allow *", "mgr": "allow *"}
MGR_CAPS = {"mon": "allow profile mgr", "osd": "allow *", "mds": "allow *"}
MDS_CAPS = {
    "mon": "allow profile mds",
    "mgr": "allow profile mds",
    "osd": "allow rw tag cephfs *=*",
    "mds": "allow",
}
OSD_CAPS = {"mon": "allow profile osd", "mgr": "allow profile osd", "osd": "allow *"}


def create_keyrings(spec: ClusterSpec, directory: Path, fsid: str, hosts: list[Host]) -> None:
    """Write all keyrings, and the /etc/ceph of each simulated host."""
    admin = Entity("client.admin", ADMIN_CAPS)
    agent = Entity(AGENT, AGENT_CAPS)
    mgr = Entity("mgr.x", MGR_CAPS)
    osds = [Entity(f"osd.{number}", OSD_CAPS) for number in spec.osd_ids]
    write_keyring(directory / "keyring", [admin])
    for entity in (mgr, *osds):
        write_keyring(directory / entity.name / "keyring", [entity])
    mon = Entity("mon.", {"mon": "allow *"})
    write_keyring(directory / "mon.keyring", [mon, admin, agent, mgr, *osds])
    for host in hosts:
        host.run_dir.mkdir(parents=True, exist_ok=True)
        (host.log_dir / "ceph").mkdir(parents=True, exist_ok=True)
        (host.log_dir.parent / "kmsg").touch()
        write_keyring(host.etc_dir / f"ceph.{AGENT}.keyring", [agent])
        host.conf.write_text(host_conf(spec, fsid, host))


def create_mons(spec: ClusterSpec, directory: Path, fsid: str, osd_map: Path | None) -> None:
    """Write the monitor map and each monitor's store, with `osd_map` in it where one is given."""
    addresses: list[str] = []
    for index, mon in enumerate(spec.mon_ids):
        addresses += ["--addv", mon, spec.mon_address(index)]
    monmap = directory / "monmap"
    argv = ["monmaptool", "--create", "--clobber", "--fsid", fsid, "--enable-all-features"]
    run([*argv, "--set-min-mon-release", "pacific", *addresses, str(monmap)])
    for mon in spec.mon_ids:
        argv = ["ceph-mon", "--mkfs", "-i", mon, "-c", str(directory / "ceph.conf")]
        argv += ["--monmap", str(monmap), "--keyring", str(directory / "mon.keyring")]
        run(argv + (["--osdmap", str(osd_map)] if osd_map else []))


def hide_bcrypt(modules: Path) -> None:
    """Mgr modules import it from Ceph 18 on, and Debian 13's loads only once per process."""
    if sys.version_info >= (3, 13):
        run(["install", "-D", "-m", "644", "/dev/null", modules / "bcrypt.py"])


def link_mgr_modules(spec: ClusterSpec, directory: Path) -> None:
    """Create the mgr's module directory; DemoError for an unknown module."""
    target = directory / "mgr_modules"
    target.mkdir(exist_ok=True)
    hide_bcrypt(target)
    shared = [path.name for path in MGR_MODULES.glob("*.py")]
    names = (*shared, *ALWAYS_ON, *FOR_STORAGE, *spec.mgr_modules)
    sources = {name: MGR_MODULES / name for name in names}
    for name, source in {**sources, OUR_MODULE.name: OUR_MODULE}.items():
        if not source.exists():
            raise DemoError(f"The mgr module {name} is not installed in {MGR_MODULES}")
        if (target / name).resolve() != source.resolve():
            (target / name).unlink(missing_ok=True)
            (target / name).symlink_to(source)


def create_osd_store(directory: Path, number: int, osd_uuid: str) -> None:
    """Format the OSD's store (`ceph-osd --mkfs`); CommandFailed."""
    (directory / f"osd.{number}").mkdir(exist_ok=True)
    argv = ["ceph-osd", "-i", str(number), "-c", str(directory / "ceph.conf"), "--mkfs"]
    done = run([*argv, "--osd-uuid", osd_uuid, "--no-mon-config"], check=False, timeout=120)
    if done.returncode:
        raise CommandFailed(f"Formatting osd.{number}", done.returncode, done.stderr[-800:])
