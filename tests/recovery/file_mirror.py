"""A real cephfs-mirror from the file system `home` in one site to `backup` in another."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from calamari_agent.protocol.connections import CLIENT_PYTHON
from calamari_demo import processes, storage
from calamari_demo.ceph_bootstrap import MGR_MODULES
from calamari_demo.errors import CommandFailed
from tests.fixtures.two_sites import Site

SOURCE, TARGET = "home", "backup"
MIRROR_CAPS = (
    *("mon", "profile cephfs-mirror", "mds", "allow r", "mgr", "allow r"),
    *("osd", "allow rw tag cephfs metadata=*, allow r tag cephfs data=*"),
)
CLIENT = """
import cephfs, json, os, sys, time
fs = cephfs.LibCephFS(conffile=sys.argv[1])
fs.mount(filesystem_name=sys.argv[2])

def write(path, data):
    fs.mkdirs(os.path.dirname(path), 0o755) if not exists(os.path.dirname(path)) else None
    file = fs.open(path, "w", 0o644)
    fs.write(file, data.encode(), 0)
    fs.fsync(file, False)
    fs.close(file)

def exists(path):
    try:
        return bool(fs.stat(path))
    except cephfs.ObjectNotFound:
        return False

def snapshot(path, name):
    began = time.time()
    fs.mkdir(f"{path}/.snap/{name}", 0o755)
    return began, time.time()

print(json.dumps(eval(sys.argv[3])), flush=True)
fs.shutdown()
"""


def in_filesystem(site: Site, filesystem: str, expression: str):
    """Evaluate an expression in a libcephfs client, which has the functions of `CLIENT`."""
    python = os.environ.get(CLIENT_PYTHON, sys.executable)
    argv = [python, "-I", "-c", CLIENT, str(site.ceph.conf), filesystem, expression]
    done = subprocess.run(argv, capture_output=True, text=True, timeout=120)
    assert not done.returncode, done.stderr
    return json.loads(done.stdout)


@dataclass
class FileMirror:
    source: Site
    target: Site

    def command(self, *words: str) -> str:
        return _mirror_command(self.source, *words)

    def snapshot(self, path: str, name: str) -> tuple[float, float]:
        """Write a file and take a snapshot. Return the times before and after the snapshot."""
        steps = f"write('{path}/{name}', 'data') or snapshot('{path}', '{name}')"
        began, ended = in_filesystem(self.source, SOURCE, steps)
        return began, ended

    def wait_for_copy(self, path: str, name: str) -> None:
        exists = f"exists('{path}/.snap/{name}')"
        self.source.server.wait_for(
            lambda: in_filesystem(self.target, TARGET, exists), 180, 2, why=f"the copy of {name}"
        )

    def start(self) -> None:
        """Start cephfs-mirror with the caps of Ceph's manual."""
        ceph, user = self.source.ceph, "client.cephfs-mirror.a"
        keyring = ceph.directory / "cephfs-mirror.keyring"
        keyring.write_text(ceph.ceph("auth", "get-or-create", user, *MIRROR_CAPS) + "\n")
        ceph.ceph("config", "set", user, "cephfs_mirror_directory_scan_interval", "2")
        argv = ["cephfs-mirror", "-d", "-c", str(ceph.conf), "-n", user, "-k", str(keyring)]
        log = ceph.directory / "log/cephfs-mirror.out"
        processes.spawn(ceph.directory, "cephfs-mirror", [*argv, "--admin-socket="], log=log)

    def stop(self) -> None:
        processes.end(self.source.ceph.directory, ["cephfs-mirror"], number=signal.SIGKILL)


@contextmanager
def file_mirror(source: Site, target: Site) -> Iterator[FileMirror]:
    """Yield the running mirror, which has no directory yet."""
    for site in (source, target):
        _offer_module(site)
    for site, name in ((source, SOURCE), (target, TARGET)):
        site.ceph.add_mds()
        storage.create_filesystem(site.ceph, name)
        _enable_mirroring(site, name)
    peer = TARGET, "client.mirror-peer", target.name
    token = json.loads(_mirror_command(target, "peer_bootstrap", "create", *peer))["token"]
    mirror = FileMirror(source, target)
    mirror.command("peer_bootstrap", "import", SOURCE, token)
    try:
        mirror.start()
        yield mirror
    finally:
        mirror.stop()


def _mirror_command(site: Site, *words: str) -> str:
    return site.ceph.ceph("fs", "snapshot", "mirror", *words)


def _offer_module(site: Site) -> None:
    """The demo's manager has only the modules that are linked into its directory."""
    (site.ceph.directory / "mgr_modules/mirroring").symlink_to(MGR_MODULES / "mirroring")
    site.ceph.kill_daemon("mgr.x")
    site.ceph.ceph("mgr", "module", "enable", "mirroring", "--force")
    site.ceph.ceph("mgr", "fail")
    site.ceph.start_daemon("mgr.x")


def _enable_mirroring(site: Site, filesystem: str) -> None:
    def is_enabled() -> bool:
        try:
            _mirror_command(site, "enable", filesystem)
        except CommandFailed:  # the module is still loading
            return False
        return True

    site.server.wait_for(is_enabled, 120, 2, why="the mirroring module")
