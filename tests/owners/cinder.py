"""A real Cinder with its RBD driver, on loopback, with SQLite and without Keystone."""

from __future__ import annotations

import fcntl
import json
import shutil
import sqlite3
import sys
import urllib.error
import urllib.request
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
import rados
import rbd

from calamari_demo import ports, processes

PACKAGES = {"cinder": "29.0.0", "python-openstackclient": "10.5.0"}
CACHE = Path("/var/cache/calamari/cinder")
HOME = CACHE / "-".join(["{}.{}".format(*sys.version_info), *PACKAGES.values()])
EMPTY_DATABASE = HOME / "empty.sqlite"
PROJECT, OTHER_PROJECT = "a" * 32, "b" * 32
TIMEOUT = 300
UNFINISHED = "creating", "extending", "deleting"
CONFIGURATION = """\
[DEFAULT]
host = test
my_ip = 127.0.0.1
state_path = {directory}
auth_strategy = noauth
api_paste_config = {home}/etc/cinder/api-paste.ini
transport_url = fake:/
osapi_volume_listen = 127.0.0.1
osapi_volume_listen_port = {port}
enabled_backends = ceph
scheduler_default_filters = AvailabilityZoneFilter
scheduler_driver_init_wait_time = 1
service_down_time = 3600
report_interval = 600
use_default_quota_class = false
quota_volumes = -1
quota_snapshots = -1

[database]
connection = sqlite:///{directory}/cinder.sqlite?timeout=60
sqlite_synchronous = false

[oslo_concurrency]
lock_path = {directory}

[ceph]
volume_driver = cinder.volume.drivers.rbd.RBDDriver
rbd_pool = {pool}
rbd_ceph_conf = {conf}
rbd_user = admin
"""


def install():
    """Create Cinder's environment and its migrated database, unless they are cached."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if EMPTY_DATABASE.exists():
            return
        pins = [f"{name}=={version}" for name, version in PACKAGES.items()]
        processes.run([sys.executable, "-m", "venv", HOME], timeout=TIMEOUT)
        processes.run([HOME / "bin/pip", "install", "--no-compile", *pins], timeout=TIMEOUT)
        unfinished, conf = HOME / "unfinished.sqlite", HOME / "migration.conf"
        unfinished.unlink(missing_ok=True)
        conf.write_text(
            f"[database]\nconnection = sqlite:///{unfinished}\nsqlite_synchronous = false\n"
        )
        manage = HOME / "bin/cinder-manage"
        processes.run([manage, "--config-file", conf, "db", "sync"], timeout=TIMEOUT)
        unfinished.rename(EMPTY_DATABASE)


class Cinder:
    """Each change returns when Cinder has finished it, and fails the test if Cinder fails."""

    def __init__(self, directory, port):
        self.directory = directory
        self.url = f"http://127.0.0.1:{port}/v3"

    def call(self, method, path, body=None, project=PROJECT):
        """Return the JSON of the reply; None if it has none, or if nothing has that path."""
        headers = {
            "X-Auth-Token": f"admin:{project}",
            "Content-Type": "application/json",
            "OpenStack-API-Version": "volume 3.60",
        }
        data = json.dumps(body).encode() if body else None
        request = urllib.request.Request(f"{self.url}/{path}", data, headers, method=method)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(request, timeout=TIMEOUT) as reply:
                return json.loads(reply.read() or "null")
        except urllib.error.HTTPError as error:
            with error:
                if (method, error.code) != ("GET", 404):
                    pytest.fail(f"{method} {path}: {error.read()}")
            return None

    def openstack(self, *words):
        """Return what the real `openstack` prints for an administrator in `PROJECT`."""
        login = "--os-auth-type=admin_token", f"--os-token=admin:{PROJECT}"
        argv = [HOME / "bin/openstack", *login, f"--os-endpoint={self.url}", *words]
        environment = {"PYTHONPATH": "", "no_proxy": "127.0.0.1"}
        return processes.run(argv, timeout=TIMEOUT, environment=environment).stdout

    def create(self, project=PROJECT, **fields):
        reply = self.call("POST", "volumes", {"volume": {"size": 1, **fields}}, project)
        return self._await("volume", reply["volume"]["id"], "available")

    def snapshot(self, volume):
        reply = self.call("POST", "snapshots", {"snapshot": {"volume_id": volume}})
        return self._await("snapshot", reply["snapshot"]["id"], "available")

    def extend(self, volume, gib):
        self.call("POST", f"volumes/{volume}/action", {"os-extend": {"new_size": gib}})
        self._await("volume", volume, "available")

    def delete(self, kind, identifier):
        self.call("DELETE", f"{kind}s/{identifier}")
        self._await(kind, identifier, "gone")

    def sql(self, statement, *values):
        with closing(sqlite3.connect(self.directory / "cinder.sqlite", TIMEOUT)) as database:
            database.execute(statement, values)
            database.commit()

    def is_ready(self):
        assert processes.pid_of(self.directory, "cinder"), self.log()
        try:
            return bool(self.call("GET", "scheduler-stats/get_pools")["pools"])
        except OSError:
            return False

    def log(self):
        return (self.directory / "cinder.log").read_text()[-5000:]

    def _await(self, kind, identifier, wanted):
        def status():
            reply = self.call("GET", f"{kind}s/{identifier}")
            return reply[kind]["status"] if reply else "gone"

        processes.wait_until(lambda: status() not in UNFINISHED, TIMEOUT, 0.3)
        assert status() == wanted, self.log()
        return identifier


@contextmanager
def running_cinder(directory, ceph_conf, pool):
    install()
    bindings = directory / "bindings"
    bindings.mkdir(parents=True)
    for module in (rados, rbd):
        (bindings / Path(module.__file__).name).symlink_to(module.__file__)
    shutil.copy(EMPTY_DATABASE, directory / "cinder.sqlite")
    band, conf = ports.claim_band(1), directory / "cinder.conf"
    settings = {"directory": directory, "port": band.start, "pool": pool, "conf": ceph_conf}
    conf.write_text(CONFIGURATION.format(home=HOME, **settings))
    # Without -P, this file would hide the package of the same name
    program = HOME / "bin/python", "-P", Path(__file__).with_name("cinder_services.py")
    processes.start(
        directory,
        "cinder",
        [*program, "--config-file", conf],
        log=directory / "cinder.log",
        environment={"PYTHONPATH": str(bindings)},
    )
    try:
        cinder = Cinder(directory, band.start)
        assert processes.wait_until(cinder.is_ready, TIMEOUT, 1), cinder.log()
        yield cinder
    finally:
        processes.end(directory, ["cinder"])
        band.release()
