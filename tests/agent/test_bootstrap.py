"""A host that ran the bootstrap script joins the real master, and no other."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from calamari_demo import processes
from calamari_demo.errors import CommandFailed
from calamari_demo.salt_master import fingerprint
from tests.fixtures.ceph import NewPath
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def bootstrapped(calamari: Calamari, root: Path, name: str) -> None:
    """Run what the server gives out on a pretended Debian in `root`, which has salt-minion already."""
    (root / "etc").mkdir(parents=True)
    (root / "etc/os-release").write_text("ID=debian\n")
    (root / "usr/bin").mkdir(parents=True)
    (root / "usr/bin/salt-minion").symlink_to(Path(sys.prefix) / "bin/salt-minion")
    script = calamari.client().get("/bootstrap")
    assert script.status_code == 200, script
    argv = [sys.executable, "-", "--root", str(root), "--id", name]
    done = subprocess.run(argv, input=script.content, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr


def start(root: Path, name: str, **more: object) -> subprocess.Popen[bytes]:
    """Start the real salt-minion with the settings that the script wrote, in places of its own."""
    etc = root / "etc/salt"
    places = {"root_dir": str(root), "pki_dir": str(etc / "pki/minion"), **more}
    places |= {"sock_dir": str(root / "sock"), "engines": [], "schedule": {}}
    (etc / "minion.d/zz-test.conf").write_text(yaml.safe_dump(places))
    (etc / "minion").write_text("user: root\n")
    argv = [sys.executable, str(Path(sys.prefix) / "bin/salt-minion"), "-c", str(etc)]
    return processes.spawn(root, name, argv, log=root / "output.log")


def answers(calamari: Calamari, short: str) -> bool:
    words = ("-L", f"{short}.calamari.demo", "test.ping", "--out=txt", "--timeout=2")
    try:
        return "True" in calamari.salt.salt(*words)
    except CommandFailed:  # nobody answered
        return False


@pytest.fixture
def minion(calamari: Calamari, new_path: NewPath) -> Callable[..., Path]:
    """Makes bootstrapped hosts; they and their keys are gone afterwards."""
    made: list[tuple[str, Path, subprocess.Popen[bytes]]] = []

    def make(short: str, **more: object) -> Path:
        root = new_path(short)
        name = f"{short}.calamari.demo"
        bootstrapped(calamari, root, name)
        made.append((short, root, start(root, short, **more)))

        def key() -> object:
            rows = {row["id"]: row for row in calamari.admin.get("key").json()}
            own = fingerprint(root / "etc/salt/pki/minion/minion.pub")
            return own and rows.get(name, {}).get("fingerprint") == own

        calamari.wait_for(key, timeout=60, why=f"the key of {name}")
        reply = calamari.admin.patch(f"key/{name}", {"status": "accepted"})
        assert reply.status_code == 204, reply
        return root

    yield make
    for short, root, child in made:
        processes.end(root, [short], timeout=2)
        processes.sweep(root)
        child.wait(10)
        calamari.admin.delete(f"key/{short}.calamari.demo")


def test_a_host_does_not_obey_a_master_with_another_key(
    calamari: Calamari, minion: Callable[..., Path]
) -> None:
    root = minion("boot2", master_finger=":".join(["00"] * 32))

    def refused() -> bool:
        return "fingerprint" in (root / "output.log").read_text(errors="replace").lower()

    calamari.wait_for(refused, timeout=60, why="the minion says that the fingerprint differs")
    assert not answers(calamari, "boot2")
