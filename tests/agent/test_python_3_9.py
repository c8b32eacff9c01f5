"""What runs on Ceph hosts, and the client, on a real Python 3.9 as RHEL 9 has it."""

from __future__ import annotations

import json
import tomllib
import zipfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from packaging.specifiers import SpecifierSet

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import Host
from calamari_demo.salt_cluster import SaltCluster, minion_name
from calamari_demo.salt_conf import REPOSITORY
from calamari_demo.server import ADMIN
from tests.crush.test_crush_map import post as post_crush_map
from tests.crush.test_crush_map import replaced
from tests.fixtures.ceph import NewPath
from tests.fixtures.changes import carried_out, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari, make_server

from .python39 import LIBRARIES, minion_python

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(600)]

DIAMOND = REPOSITORY / "salt/calamari/diamond/files"
IMPORT_ALL = """
import importlib, pathlib, sys
assert sys.version_info[:2] == (3, 9)
top = pathlib.Path(sys.argv[1])
for path in sorted(top.rglob("*.py")):
    if path.stem != "__main__":
        name = ".".join(path.relative_to(top.parent).with_suffix("").parts)
        print(importlib.import_module(name.removesuffix(".__init__")).__name__)
"""
IN_PLACE_OF_CEPH_MGR = """
import sys, types, unittest.mock
built_in = sys.modules["ceph_module"] = types.ModuleType("ceph_module")
for name in "BaseMgrModule BaseMgrStandbyModule BasePyOSDMap BasePyOSDMapIncremental BasePyCRUSH".split():
    setattr(built_in, name, type(name, (), {}))
for name in "cephfs", "bcrypt":
    sys.modules[name] = unittest.mock.MagicMock(Error=OSError)
sys.path += ["/usr/share/ceph/mgr", "/usr/lib/python3/dist-packages"]
"""
"""No ceph-mgr here has Python 3.9: this stands for its compiled parts. The rest of Ceph is real."""


@pytest.fixture(scope="module")
def python() -> Path:
    return minion_python()


def run(python: Path, *words: object, **environment: str) -> str:
    argv = [python, *map(str, words)]
    return processes.run(argv, environment=LIBRARIES | environment, timeout=120).stdout


@pytest.fixture(scope="module")
def old(python: Path, ceph: CephCluster, new_path: NewPath) -> Iterator[Calamari]:
    """A server whose only minion runs on Python 3.9."""

    class OldSalt(SaltCluster):
        def start_minion(self, host: Host) -> None:
            home = self.minion_dir(host)
            argv = [python, REPOSITORY / "minion/lean_salt_minion.py", "-c", home]
            log = home / "output.log"
            processes.spawn(self.directory, minion_name(host), argv, log=log, environment=LIBRARIES)

    band = ports.claim_band(20)
    with ExitStack() as stack:
        stack.callback(band.release)
        salt = OldSalt(new_path("s39"), ceph.hosts[:1], band.start)
        stack.callback(salt.stop)
        salt.start()
        server = make_server(new_path("srv39"), band.start + 5, salt, band.start + 10)
        stack.callback(server.stop)
        server.configure()
        server.initialize()
        server.start()
        server.wait_for_cluster(ceph.fsid)
        made = Calamari(server, ceph, salt)
        wait_until_it_knows_enough(made)
        yield made


@pytest.mark.parametrize("package", ["salt/_utils/calamari_agent", "client/calamari_client"])
def test_every_module_imports(python: Path, package: str) -> None:
    top = REPOSITORY / package
    assert len(run(python, "-c", IMPORT_ALL, top, PYTHONPATH=str(top.parent)).split()) > 20


def test_pip_would_install_the_client() -> None:
    project = tomllib.loads((REPOSITORY / "client/pyproject.toml").read_text())["project"]
    assert "3.9.2" in SpecifierSet(project["requires-python"])


def test_the_mgr_module_imports(python: Path) -> None:
    top = REPOSITORY / "minion/mgr/calamari"
    code = f"{IN_PLACE_OF_CEPH_MGR}{IMPORT_ALL}print(sys.modules['calamari'].Module.can_run())"
    assert run(python, "-c", code, top, PYTHONPATH=str(top.parent)).endswith("(True, '')\n")


def test_the_agent_reports_the_maps_and_passes_the_doctor(old: Calamari) -> None:
    assert len(old.admin.get(old.cluster_path("osd")).json()) == 3
    host = f"server/{old.cluster.hosts[0].fqdn}"
    # The host's own report can arrive after the cluster's maps
    old.wait_for(lambda: old.admin.get(host).status_code == 200, 60, 1)

    def verdict() -> str:
        reply = old.admin.get(f"{host}/doctor")
        assert reply.status_code == 200, reply
        return reply.json()["verdict"]

    old.wait_for(lambda: verdict() == "ok", 60, 2)


def test_a_change_is_previewed_and_carried_out(old: Calamari) -> None:
    path = old.cluster_path("osd/0")
    change = {"method": "PATCH", "path": "osd/0", "body": {"in": False}}
    preview = old.admin.post(old.cluster_path("preview"), {"changes": [change]})
    assert preview.status_code == 200, preview
    carried_out(old, old.admin.patch(path, {"primary_affinity": 0.5}))
    assert old.cluster.command("osd dump")["osds"][0]["primary_affinity"] == 0.5
    carried_out(old, old.admin.patch(path, {"primary_affinity": 1.0}))


def test_the_crush_map_is_replaced_by_its_edited_text(old: Calamari) -> None:
    path = old.cluster_path("crush_map")
    text = old.admin.get(path).json()
    edited = text.replace("type 0 osd\n", "type 0 osd\ntype 39 shelf\n")
    for wanted in (edited, text):
        replaced(old, post_crush_map(old, wanted))
        assert ("shelf" in str(old.cluster.command("osd crush dump"))) == (wanted is edited)


def test_the_client_creates_lists_and_removes_an_image(python: Path, old: Calamari) -> None:
    account = {"username": ADMIN, "password": old.server.password()}
    token = old.client().post("auth/token", account).json()["token"]
    login = {"CALAMARI_URL": old.url, "CALAMARI_TOKEN": token}

    def calamari(*words: str) -> str:
        path = str(REPOSITORY / "client")
        return run(python, "-m", "calamari_client", *words, PYTHONPATH=path, **login)

    calamari("rbd", "create", "rbd/old", "--size", "4M")
    assert "rbd/old" in calamari("rbd", "list")
    assert json.loads(calamari("rbd", "show", "rbd/old", "--json"))["size"] == 4 << 20
    carried_out(old, old.admin.delete(old.cluster_path("rbd_image/rbd%2Fold")))


def test_diamond_collects_with_the_packed_libraries(
    python: Path, old: Calamari, new_path: NewPath
) -> None:
    home, hosts = new_path("d39"), old.cluster.hosts
    with zipfile.ZipFile(DIAMOND / "libraries.zip") as packed:
        packed.extractall(home / "libraries")
    path = f"{DIAMOND}/lib:{home}/libraries"
    options = ["--dir", home, "--fqdn", hosts[0].fqdn, "--spool-dir", home / "spool"]
    options += ["--carbon", f"127.0.0.1:{old.server.carbon_port}", "--interval", 10]
    options += ["--ceph-conf", hosts[0].conf]
    options += ["--keyring", hosts[0].etc_dir / "ceph.client.calamari.keyring"]
    for host in hosts:  # whichever monitor leads
        options += ["--run-dir", host.run_dir]
    run(python, "-m", "calamari_diamond.config", *options, PYTHONPATH=path)
    argv = [python, "-m", "calamari_diamond", "--config", home / "diamond.conf"]
    environment = LIBRARIES | {"PYTHONPATH": path}
    processes.spawn(home, "diamond", argv, log=home / "log", environment=environment)
    series = "memory/MemTotal", "osds/up", "osd/0/osd/stat_bytes"
    stored = old.server.directory
    try:
        old.wait_for(lambda: all(any(stored.rglob(f"{name}.wsp")) for name in series), 120, 2)
    finally:
        processes.end(home, ["diamond"], timeout=5)
    assert "Traceback" not in (home / "log").read_text()
