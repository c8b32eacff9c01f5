"""A new Ceph 20 that Ceph's own tools have made, with its own defaults.

Its settings say only where things are: files, addresses, and each OSD's host. So the monitors allow
only keys of the type aes256k, which the librados of these tests cannot read.
"""

from __future__ import annotations

import json
import os
import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from calamari_ctl.serve import certificate
from calamari_demo import ports, processes
from calamari_demo.salt_conf import REPOSITORY

CEPH_20 = Path("/var/cache/calamari/forky")
CONF = """\
[global]
fsid = {fsid}
mon_host = {monitor}
public_addr = 127.0.0.1
cluster_addr = 127.0.0.1
run_dir = {home}
crash_dir = {home}
log_file = {home}/$name.log
mon_cluster_log_file = {home}/cluster.log
keyring = {home}/$name/keyring
mon_data = {home}/$name
mgr_data = {home}/$name
mds_data = {home}/$name
osd_data = {home}/$name
rgw_data = {home}/$name
[osd]
crush_location = root=default host=node$id
"""


class DefaultCeph:
    """It has a monitor, a manager and three BlueStore OSDs, in the network of `entrance`."""

    def __init__(self, home: Path, port: int, entrance: Sequence[str]) -> None:
        self.home, self._port, self._entrance = home, port, entrance
        self.fsid = str(uuid.uuid4())
        self.mon_host = f"127.0.0.1:{port}"
        self._environment = {
            "PATH": f"{CEPH_20}/bin:{os.environ['PATH']}",
            "CEPH_CONF": f"{home}/ceph.conf",
            "NEWER_CEPH_CIPHERS": "default",
        }

    def shell(self, script: str) -> str:
        """Run a script as the cluster's administrator."""
        words = [*self._entrance, "env", "-C", self.home, "bash", "-ec", script]
        return processes.run(words, environment=self._environment, timeout=300).stdout.strip()

    def json(self, command: str):
        return json.loads(self.shell(f"ceph {command} -f json"))

    def create(self) -> None:
        monitor = f"[v2:{self.mon_host},v1:127.0.0.1:{self._port + 1}]"
        (self.home / "client.admin").mkdir(parents=True)
        conf = CONF.format(fsid=self.fsid, monitor=monitor, home=self.home)
        (self.home / "ceph.conf").write_text(conf)
        self.shell(f"""
            ceph-authtool -C client.admin/keyring -g -n client.admin \\
              --cap mon 'allow *' --cap mgr 'allow *' --cap osd 'allow *' --cap mds 'allow *'
            ceph-authtool -C first -g -n mon. --cap mon 'allow *'
            ceph-authtool first --import-keyring client.admin/keyring
            monmaptool --create --fsid {self.fsid} --addv a '{monitor}' monmap
            ceph-mon --mkfs -i a --monmap $PWD/monmap --keyring $PWD/first""")
        self._start("ceph-mon", "mon.a")
        self._add_key("mgr.x", "mon 'profile mgr' osd 'allow *' mds 'allow *'")
        self._start("ceph-mgr", "mgr.x")
        for number in range(3):
            osd = uuid.uuid4()
            self.shell(f"ceph osd new {osd}")
            self._add_key(f"osd.{number}", "mon 'profile osd' mgr 'profile osd' osd 'allow *'")
            self.shell(f"ceph-osd --mkfs -i {number} --osd-uuid {osd}")
            self._start("ceph-osd", f"osd.{number}")
        assert processes.wait_until(lambda: self.json("osd stat")["num_up_osds"] == 3, 300, 2)
        self.shell("ceph osd pool create rbd && rbd pool init rbd")
        allowed = self.json("mon dump")["auth_allowed_ciphers"]
        assert [cipher["name"] for cipher in allowed] == ["aes256k"]

    def add_file_system(self, name: str) -> None:
        caps = "mon 'profile mds' mgr 'profile mds' mds 'allow *' osd 'allow *'"
        self._add_key("mds.a", caps)
        self._start("ceph-mds", "mds.a")
        self.shell(f"ceph fs volume create {name}")
        assert processes.wait_until(lambda: "up:active" in self.shell("ceph mds stat"), 300, 2)

    def add_gateway(self) -> None:
        """Start a radosgw that has only a TLS port."""
        public, key = certificate.provide(self.home / "tls", "")
        self._add_key("client.rgw", "mon 'allow *' mgr 'allow rw' osd 'allow rwx'")
        tls = f"ssl_endpoint=127.0.0.1:{self._port + 2} ssl_certificate={public} ssl_private_key={key}"
        self._start("radosgw", "client.rgw", f"--rgw-frontends=beast {tls}")
        assert processes.wait_until(lambda: "rgw" in self.json("service dump")["services"], 300, 2)

    def _add_key(self, daemon: str, caps: str) -> None:
        self.shell(f"mkdir {daemon} && ceph auth get-or-create {daemon} {caps} >{daemon}/keyring")

    def _start(self, program: str, daemon: str, *options: str) -> None:
        words = [*self._entrance, program, "-f", "-n", daemon, *options]
        log = self.home / f"{daemon}.out"
        processes.spawn(self.home, daemon, words, log=log, environment=self._environment)


@contextmanager
def default_ceph(home: Path, entrance: Sequence[str] = ()) -> Iterator[DefaultCeph]:
    processes.run([REPOSITORY / "tools/newer-ceph.sh", "forky", CEPH_20], timeout=1800)
    band = ports.claim_band(3)
    cluster = DefaultCeph(home, band.start, entrance)
    try:
        cluster.create()
        yield cluster
    finally:
        processes.sweep(home)
        band.release()
        for disk in home.glob("osd.*/block"):
            disk.unlink()
