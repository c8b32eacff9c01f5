"""What a managed host can do (`ceph_daemon`), asked on the host itself."""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys
import time
import uuid
from collections.abc import Callable, Iterator
from random import Random
from typing import Any

import pytest

from calamari_demo.rack import Rack, RackHost, unmet_prerequisite
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.ceph import NewPath
from tests.fixtures.seeds import rounds

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(900)]

FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
OSD = "1f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a6"
SETTINGS = {
    "global": {"osd_pool_default_size": "1", "osd_crush_chooseleaf_type": "0"},
    "mon": {"mon_allow_pool_size_one": "true", "mon_warn_on_pool_no_redundancy": "false"},
}


CALL = """
import json, sys
sys.path.insert(0, sys.argv[1])
from calamari_agent.managing import api
function, arguments, options, grains = json.load(sys.stdin)
settings = api.Settings.from_salt(options, grains)
if function == "report":
    answer = api.get_report(settings, **arguments)
else:
    answer = api.call(settings, function, arguments, None, None)
print(json.dumps(answer))
"""
"""What the Salt module does, without the seconds that `salt-call` takes."""


def ask(host: RackHost, function: str, /, **arguments: Any) -> dict[str, Any]:
    """The whole answer of a function."""
    words, given = command(host, function, arguments)
    answer: dict[str, Any] = json.loads(host.run(*words, stdin=given, timeout=400).stdout)
    return answer


def command(host: RackHost, function: str, arguments: dict[str, Any]) -> tuple[list[str], str]:
    """A program for the host that calls a function, and its input."""
    options = {
        "calamari": {"manage": True, "devices": ["/dev/loop*"]},
        "cachedir": "/var/cache/test",
        "pki_dir": "/etc/salt/pki",
    }
    grains = {"host": host.name, "fqdn": host.fqdn}
    if function == "report":
        arguments = {"refresh_disks": False}
    given = json.dumps([function, arguments, options, grains])
    return [sys.executable, "-c", CALL, str(REPOSITORY / "minion")], given


def call(host: RackHost, function: str, /, **arguments: Any) -> Any:
    """The value of a function that succeeds."""
    answer = ask(host, function, **arguments)
    assert not answer["error"], answer["error_status"]
    return answer["results"][0]


def call_and_kill(host: RackHost, chance: Random, function: str, /, **arguments: Any) -> Any:
    """The value after some calls that were killed in their middle, and one that was not."""
    for _ in range(chance.randint(1, 4)):
        words, given = command(host, function, arguments)
        with subprocess.Popen(
            [*host.entrance(), *words], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True
        ) as process:
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.communicate(given, timeout=chance.uniform(0.3, 4))
            process.kill()
    return call(host, function, **arguments)


def refused(host: RackHost, function: str, /, **arguments: Any) -> str:
    """The code with which it is refused; nothing without a cure."""
    answer = ask(host, function, **arguments)
    assert answer["error"]
    print(answer["error_code"], answer["error_status"])
    assert answer["problem"]["fix"]
    return str(answer["problem"]["code"])


def daemons(host: RackHost) -> dict[str, dict[str, Any]]:
    return {f"{row['type']}.{row['id']}": row for row in ask(host, "report")["daemons"]}


def wait_for(so: Callable[[], object], patience: float = 120) -> None:
    deadline = time.monotonic() + patience
    while not so():
        assert time.monotonic() < deadline
        time.sleep(0.5)


def address(host: RackHost) -> str:
    return f"[v2:{host.address}:3300,v1:{host.address}:6789]"


def ceph(host: RackHost, *words: str) -> Any:
    return json.loads(host.run("ceph", *words, "--format", "json").stdout)


@pytest.fixture(scope="module")
def rack(new_path: NewPath) -> Iterator[Rack]:
    """Hosts of this file's own: those of the session have a cluster."""
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    made = Rack(new_path("three"), hosts=3)
    try:
        made.start()
        yield made
    finally:
        made.destroy()


@pytest.fixture(scope="module")
def n1(rack: Rack) -> Iterator[RackHost]:
    """A host with a cluster of its own: a monitor, a manager and an OSD."""
    host = rack.hosts["n1"]
    birth = {"fsid": FSID, "mon": "a", "address": address(host), "mgr": "n1", "settings": SETTINGS}
    call(host, "bootstrap", **birth)
    call(host, "bootstrap", **birth)
    call(host, "create_osd", fsid=FSID, uuid=f"{OSD}0", data=host.disks[0], service="osd.all")
    yield host
    names = daemons(host)
    for name in sorted(names, key=lambda name: name.startswith("mon.")):
        call(host, "remove", fsid=FSID, name=name, last=name.startswith("mon."))
    call(host, "erase", fsid=FSID, disks=True)


def test_a_new_cluster_becomes_healthy_and_serves(n1: RackHost) -> None:
    call(n1, "create", fsid=FSID, type="mds", id="home.n1", service="mds.home")
    call(n1, "create", fsid=FSID, type="crash", id="n1", service="crash")
    gateway = {"rgw_frontend_port": 8080}
    call(n1, "create", fsid=FSID, type="rgw", id="web.n1", service="rgw.web", options=gateway)
    assert "ListAllMyBuckets" in n1.run("curl", "-s", f"http://{n1.address}:8080/").stdout
    wait_for(lambda: ceph(n1, "status")["health"]["status"] == "HEALTH_OK")
    rows = daemons(n1)
    assert set(rows) == {"mon.a", "mgr.n1", "osd.0", "mds.home.n1", "crash.n1", "rgw.web.n1"}
    assert {row["state"] for row in rows.values()} == {"running"}
    other = {"fsid": FSID, "type": "rgw", "id": "other", "service": "rgw.web", "options": gateway}
    assert refused(n1, "create", **other) == "port_taken"
    for name in ("rgw.web.n1", "mds.home.n1"):
        call(n1, "remove", fsid=FSID, name=name)
        call(n1, "remove", fsid=FSID, name=name)
    assert not {"rgw.web.n1", "mds.home.n1"} & daemons(n1).keys()
    users = {row["entity"] for row in ceph(n1, "auth", "ls")["auth_dump"]}
    assert not {"client.rgw.web.n1", "mds.home.n1"} & users


def test_a_second_host_joins_with_keys_that_only_it_can_open(n1: RackHost, rack: Rack) -> None:
    n2, n3 = rack.hosts["n2"], rack.hosts["n3"]
    trial = {"bytes": 10**9, "peers": [[n1.address, 3300]], "server_time": time.time()}
    call(n2, "trial", address=address(n2), **trial)
    assert refused(n2, "trial", address=address(n1), **trial) == "not_my_address"
    monitor = {"fsid": FSID, "type": "mon", "id": "b", "service": "mon", "address": address(n2)}
    assert refused(n2, "create", **monitor) == "no_access"
    key = ask(n2, "report")["public_key"]
    access = call(n1, "give_access", fsid=FSID, host="n2", public_key=key)
    assert refused(n3, "take_access", fsid=FSID, **access) == "sealed_for_another"
    call(n2, "take_access", fsid=FSID, **access)
    call(n2, "create", **monitor)
    wait_for(lambda: sorted(ceph(n1, "quorum_status")["quorum_names"]) == ["a", "b"])
    assert refused(n2, "leave", fsid=FSID) == "daemons_left"
    call(n2, "remove", fsid=FSID, name="mon.b")
    call(n2, "leave", fsid=FSID)
    assert ceph(n1, "quorum_status")["quorum_names"] == ["a"]
    assert "ceph.conf" not in n2.run("ls", "/etc/ceph").stdout


def test_a_killed_osd_is_started_again_and_a_stopped_one_is_not(n1: RackHost) -> None:
    before = daemons(n1)["osd.0"]["pid"]
    n1.run("kill", "-9", str(before))
    wait_for(lambda: daemons(n1)["osd.0"]["state"] == "running")
    killed = daemons(n1)["osd.0"]["pid"]
    assert killed != before
    call(n1, "restart", fsid=FSID, name="osd.0")
    assert daemons(n1)["osd.0"]["pid"] != killed
    call(n1, "stop", fsid=FSID, name="osd.0")
    assert daemons(n1)["osd.0"]["state"] == "stopped"
    call(n1, "start", fsid=FSID, name="osd.0")
    wait_for(lambda: ceph(n1, "osd", "stat")["num_up_osds"] == 1)


def test_a_disk_is_used_only_when_nothing_is_on_it(n1: RackHost) -> None:
    used, disk = n1.disks[0], n1.add_disk()
    osd = {"fsid": FSID, "uuid": f"{OSD}1", "data": disk, "service": "osd.all"}
    assert refused(n1, "zap", path=used) == "disk_in_use"
    assert refused(n1, "create_osd", **{**osd, "data": used}) == "disk_has_osd"
    assert refused(n1, "create_osd", **{**osd, "data": "/dev/vda"}) == "disk_not_found"
    n1.run("mkfs.ext4", "-q", disk)
    assert refused(n1, "create_osd", **osd) == "disk_has_data"
    assert refused(n1, "zap", path=disk) == "disk_has_data"
    (identity,) = (it["identity"] for it in ask(n1, "report")["disks"] if it["path"] == disk)
    release = {"path": disk, "identity": identity, "release": True}
    assert refused(n1, "zap", **release) == "disk_has_data"
    n1.run("wipefs", "--all", disk)
    assert refused(n1, "create_osd", **osd) == refused(n1, "zap", path=disk) == "disk_has_data"
    call(n1, "zap", **release)
    assert refused(n1, "create_osd", **osd, id=0) == "id_taken"
    assert len(ceph(n1, "osd", "ls")) == 1
    assert call(n1, "create_osd", **osd) == call(n1, "create_osd", **osd) == {"id": 1}
    call(n1, "remove", fsid=FSID, name="osd.1")
    n1.run("ceph", "osd", "down", "1")
    n1.run("ceph", "osd", "destroy", "1", "--force", "--yes-i-really-mean-it")
    assert refused(n1, "zap", path=disk, uuid=f"{OSD}0") == "disk_changed"
    call(n1, "zap", path=disk, uuid=f"{OSD}1")
    replacement = {**osd, "uuid": f"{OSD}2", "id": 1}
    assert call(n1, "create_osd", **replacement) == {"id": 1}
    call(n1, "remove", fsid=FSID, name="osd.1")
    n1.run("ceph", "osd", "purge", "1", "--force", "--yes-i-really-mean-it")
    n1.pull_disk(disk)


@contextlib.contextmanager
def broken(host: RackHost, program: str) -> Iterator[None]:
    path = host.run("which", program).stdout.strip()
    host.run("mount", "--bind", "/bin/false", path)
    try:
        yield
    finally:
        host.run("umount", path)


@pytest.fixture
def osd(n1: RackHost) -> Iterator[dict[str, Any]]:
    """What makes osd.1 of a new disk; both go afterwards."""
    disk = n1.add_disk()
    yield {"fsid": FSID, "uuid": str(uuid.uuid4()), "data": disk, "service": "osd.all"}
    call(n1, "remove", fsid=FSID, name="osd.1")
    n1.run("ceph", "osd", "down", "1")
    n1.run("ceph", "osd", "purge", "1", "--force", "--yes-i-really-mean-it")
    n1.pull_disk(disk)


def test_an_osd_that_cannot_be_formatted_leaves_nothing(n1: RackHost, osd: dict[str, Any]) -> None:
    with broken(n1, "ceph-osd"):
        assert refused(n1, "create_osd", **osd) == "program_failed"
    assert ceph(n1, "osd", "ls") == [0]
    assert call(n1, "create_osd", **osd) == {"id": 1}


def test_a_disk_of_somebody_else_is_refused(n1: RackHost, osd: dict[str, Any]) -> None:
    disk = osd["data"]
    n1.run("pvcreate", disk)
    assert refused(n1, "create_osd", **osd) == "disk_in_lvm"
    n1.run("pvremove", disk)
    n1.run("parted", "--script", disk, "mklabel", "gpt")
    assert refused(n1, "create_osd", **osd) == "disk_partitioned"
    assert ceph(n1, "osd", "ls") == [0]


def test_an_osd_that_does_not_start_is_taken_back(n1: RackHost, osd: dict[str, Any]) -> None:
    call(n1, "create_osd", **osd, start=False)
    with broken(n1, "ceph-osd"):
        assert refused(n1, "create_osd", **osd) == "did_not_start"
    assert ceph(n1, "osd", "ls") == [0]
    assert "osd.1" not in daemons(n1)


def test_an_osd_is_prepared_and_started_later(n1: RackHost, osd: dict[str, Any]) -> None:
    named = {key: osd[key] for key in ("fsid", "uuid", "service")}
    assert refused(n1, "activate", **named) == "unknown_osd"
    assert call(n1, "create_osd", **osd, start=False) == {"id": 1}
    assert "osd.1" not in daemons(n1)
    assert call(n1, "activate", **named) == {"id": 1}
    assert daemons(n1)["osd.1"]["uuid"] == osd["uuid"]
    wait_for(lambda: ceph(n1, "osd", "stat")["num_up_osds"] == 2)


def without_activation(host: RackHost) -> None:
    """These hosts have no device-mapper: LVM keeps its books, and no volume can be opened."""
    host.run("tee", "/etc/lvm/lvm.conf", stdin="global { activation = 0 }\n")


@pytest.mark.parametrize("slots", [1, 2])
def test_a_replacement_that_fails_on_lvm_leaves_number_place_and_disk_as_they_were(
    n1: RackHost, osd: dict[str, Any], slots: int
) -> None:
    without_activation(n1)
    call(n1, "create_osd", **osd)
    wait_for(lambda: ceph(n1, "osd", "stat")["num_up_osds"] == 2)
    call(n1, "remove", fsid=FSID, name="osd.1")
    n1.run("ceph", "osd", "down", "1")
    n1.run("ceph", "osd", "destroy", "1", "--force", "--yes-i-really-mean-it")
    call(n1, "zap", path=osd["data"], uuid=osd["uuid"])

    def place() -> list[list[Any]]:
        facts = ("name", "children", "status", "crush_weight", "device_class")
        return [[node.get(fact) for fact in facts] for node in ceph(n1, "osd", "tree")["nodes"]]

    before = place()
    replacement = {**osd, "uuid": str(uuid.uuid4()), "id": 1}
    answer = ask(n1, "create_osd", **replacement, method="lvm", slots=slots)
    assert "cannot be activated" in answer["error_status"], answer["error_status"]
    assert place() == before
    assert not n1.run("pvs", "--options", "pv_name,vg_name,lv_name").stdout
    assert call(n1, "create_osd", **replacement) == {"id": 1}


def test_a_failure_on_a_shared_disk_spares_the_other_volumes(
    n1: RackHost, osd: dict[str, Any]
) -> None:
    without_activation(n1)
    group = f"ceph-{uuid.uuid4()}"
    n1.run("vgcreate", group, osd["data"])
    n1.run("lvcreate", "--extents", "50%VG", "--name", "other", group)
    assert "cannot be activated" in ask(n1, "create_osd", **osd, slots=2)["error_status"]
    assert n1.run("lvs", "--noheadings", "--options", "lv_name").stdout.split() == ["other"]


@pytest.mark.parametrize("seed", rounds(20, without_soak=3))
def test_what_is_killed_in_its_middle_completes_when_it_is_asked_again(
    n1: RackHost, seed: int
) -> None:
    chance = Random(seed)
    disk = n1.add_disk()
    osd = {"fsid": FSID, "uuid": f"{OSD}3", "data": disk, "service": "osd.all"}
    assert call_and_kill(n1, chance, "create_osd", **osd) == {"id": 1}
    assert ceph(n1, "osd", "ls") == [0, 1]
    call_and_kill(n1, chance, "remove", fsid=FSID, name="osd.1")
    n1.run("ceph", "osd", "down", "1")
    n1.run("ceph", "osd", "destroy", "1", "--force", "--yes-i-really-mean-it")
    call_and_kill(n1, chance, "zap", path=disk, uuid=f"{OSD}3")
    replacement = {**osd, "uuid": f"{OSD}4", "id": 1}
    assert call_and_kill(n1, chance, "create_osd", **replacement) == {"id": 1}
    server = {"fsid": FSID, "type": "mds", "id": "x", "service": "mds.x"}
    call_and_kill(n1, chance, "create", **server)
    rows = daemons(n1)
    assert (rows["osd.1"]["state"], rows["mds.x"]["state"]) == ("running", "running")
    for name in ("osd.1", "mds.x"):
        call_and_kill(n1, chance, "remove", fsid=FSID, name=name)
    n1.run("ceph", "osd", "purge", "1", "--force", "--yes-i-really-mean-it")
    n1.pull_disk(disk)
    left = n1.run("ls", f"/var/lib/ceph/{FSID}").stdout.split()
    assert not {"osd.1", "mds.x"} & set(left)
    assert not [name for name in left if name.startswith("new-")]
