"""A Debian host without Salt, from the bootstrap script to an agent that answers, with nothing done by hand."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from calamari_demo import processes
from calamari_demo.salt_conf import SALT_FILES
from tests.fixtures.ceph import NewPath
from tests.fixtures.stack import Calamari

# pip builds Salt for it, which takes long
pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

NAME = "fresh.calamari.demo"
AGENT = ("_modules", "_utils", "_engines")
IN_ITS_ROOT = """
mount -t overlay overlay -o lowerdir=/,upperdir="$1/changes",workdir="$1/work" "$1/root" &&
mount --rbind /dev "$1/root/dev" && mount -t proc proc "$1/root/proc" && shift && exec "$@"
"""


class FreshHost:
    """This machine once more: what is written there stays in `changes`.

    Its mounts are in a namespace of each process, and go with it. systemd does not run there: the
    test starts salt-minion as the unit says.
    """

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.changes = directory / "changes"
        self.root = directory / "root"
        for name in ("changes", "work", "root"):
            (directory / name).mkdir(parents=True)

    def argv(self, *words: str) -> list[str]:
        inside = ["unshare", "--mount", "sh", "-c", IN_ITS_ROOT, "sh", str(self.directory)]
        return [*inside, *words]

    def start_minion(self) -> None:
        unit = (self.changes / "etc/systemd/system/salt-minion.service").read_text()
        command = next(line for line in unit.splitlines() if line.startswith("ExecStart="))
        words = command.partition("=")[2].split()
        argv = self.argv("chroot", str(self.root), *words)
        processes.spawn(self.directory, "minion", argv, log=self.directory / "output.log")

    def stop_minion(self) -> None:
        processes.end(self.directory, ["minion"], timeout=2)
        processes.sweep(self.directory)


@pytest.fixture
def host(new_path: NewPath) -> Iterator[FreshHost]:
    host = FreshHost(new_path("fresh"))
    if os.geteuid() != 0 or subprocess.run(host.argv("true"), capture_output=True).returncode != 0:
        pytest.skip("this machine does not let us mount a root of our own")
    yield host
    host.stop_minion()


@pytest.fixture
def agent_on_the_master(calamari: Calamari) -> Iterator[None]:
    """The master has the agent to give, as in production."""
    files = calamari.salt.master_dir / "files"
    for name in AGENT:
        shutil.copytree(SALT_FILES / name, files / name)
    yield
    for name in AGENT:
        shutil.rmtree(files / name)
    calamari.admin.delete(f"key/{NAME}")
    calamari.admin.delete(f"server/{NAME}")


def test_a_new_host_gets_salt_and_the_agent(
    calamari: Calamari, agent_on_the_master: None, host: FreshHost
) -> None:
    script = calamari.client().get("/bootstrap").content
    argv = host.argv(sys.executable, "-", "--root", str(host.root), "--id", NAME)
    done = subprocess.run(argv, input=script, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr.decode()
    settings = {
        "enable_fqdns_grains": False,
        "grains": {"fqdn": NAME, "host": "fresh"},
        "calamari": {"ceph_conf": ["/nowhere"], "restart_command": ["touch", "/restart-me"]},
    }
    (host.changes / "etc/salt/minion.d/zz-test.conf").write_text(yaml.safe_dump(settings))

    host.start_minion()
    calamari.wait_for(
        lambda: calamari.admin.get(f"key/{NAME}").status_code == 200, 60, why="its key"
    )
    assert calamari.admin.patch(f"key/{NAME}", {"status": "accepted"}).status_code == 204
    wanted = host.changes / "restart-me"
    calamari.wait_for(wanted.exists, 120, why="the agent asks for a restart of its minion")

    def links() -> dict[str, str]:
        report = calamari.admin.get(f"key/{NAME}/doctor").json()
        return {link["name"]: link["state"] for link in report["links"]}

    # The restart, which is systemd's, would start the watch engine.
    states = calamari.wait_for(
        lambda: (found := links()) and found["module"] == "ok" and found, 120, 1, "its agent"
    )
    assert states["rados_binding"] == "ok"
    assert states["ceph_conf"] == "failed"  # it has no cluster to tell of
