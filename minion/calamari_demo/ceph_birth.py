"""The files a new cluster is born from: keys, monitor map, monitor and OSD stores.

Every service key goes into the monitors' store with its first record, so that no command line has
to be run for it afterwards.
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
OUR_MODULE = Path(__file__).resolve().parents[1] / "mgr/calamari"
# A mgr that sees few modules starts sooner and needs half the memory. These it will not do without.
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
# What an agent needs for everything Calamari does, `rbd` and the flushing of cache pools included;
# all else works without the last. It cannot hand out keys.
AGENT = "client.calamari"
AGENT_CAPS = {"mon": "allow rw", "mgr": "allow rw", "osd": "allow rwx"}
EVERYTHING = {"mon": "allow *", "osd": "allow *", "mds": "allow *", "mgr": "allow *"}
MGR_CAPS = {"mon": "allow profile mgr", "osd": "allow *", "mds": "allow *"}
MDS_CAPS = {
    "mon": "allow profile mds",
    "mgr": "allow profile mds",
    "osd": "allow rw tag cephfs *=*",
    "mds": "allow",
}
OSD_CAPS = {"mon": "allow profile osd", "mgr": "allow profile osd", "osd": "allow *"}


def make_keys(spec: ClusterSpec, directory: Path, fsid: str, hosts: list[Host]) -> None:
    """Write all keyrings, and the /etc/ceph of each pretend host."""
    admin = Entity("client.admin", EVERYTHING)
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
        write_keyring(host.etc_dir / f"ceph.{AGENT}.keyring", [agent])
        host.conf.write_text(host_conf(spec, fsid, host))


def make_mons(spec: ClusterSpec, directory: Path, fsid: str, osd_map: Path | None) -> None:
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
    """From Ceph 18 on every module imports it, and Debian 13's can be loaded only once in a process."""
    if sys.version_info >= (3, 13):
        run(["install", "-D", "-m", "644", "/dev/null", modules / "bcrypt.py"])


def link_mgr_modules(spec: ClusterSpec, directory: Path) -> None:
    """Make the directory from which the mgr loads its modules; DemoError for one that is unknown."""
    target = directory / "mgr_modules"
    target.mkdir(exist_ok=True)
    hide_bcrypt(target)
    shared = [path.name for path in MGR_MODULES.glob("*.py")]
    sources = {name: MGR_MODULES / name for name in (*shared, *ALWAYS_ON, *spec.mgr_modules)}
    for name, source in {**sources, OUR_MODULE.name: OUR_MODULE}.items():
        if not source.exists():
            raise DemoError(f"The mgr module {name} is not installed in {MGR_MODULES}")
        if (target / name).resolve() != source.resolve():
            (target / name).unlink(missing_ok=True)
            (target / name).symlink_to(source)


def make_osd_store(directory: Path, number: int, osd_uuid: str) -> None:
    """Format the OSD's store (`ceph-osd --mkfs`); CommandFailed."""
    (directory / f"osd.{number}").mkdir(exist_ok=True)
    argv = ["ceph-osd", "-i", str(number), "-c", str(directory / "ceph.conf"), "--mkfs"]
    done = run([*argv, "--osd-uuid", osd_uuid, "--no-mon-config"], check=False, timeout=120)
    if done.returncode:
        raise CommandFailed(f"Formatting osd.{number}", done.returncode, done.stderr[-800:])


def write_osd_key(directory: Path, number: int) -> Entity:
    """Make the key of one more OSD and put it where the OSD looks for it."""
    return write_key(directory, f"osd.{number}", OSD_CAPS)


def write_key(directory: Path, daemon: str, caps: dict[str, str]) -> Entity:
    """Make a daemon's key and put it into the directory of its own, where it looks for it."""
    entity = Entity(daemon, caps)
    write_keyring(directory / daemon / "keyring", [entity])
    return entity
