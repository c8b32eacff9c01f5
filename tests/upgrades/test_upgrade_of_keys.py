"""From Ceph 18 to 20.2.4 by Debian's packages, which ends with new keys for all daemons.

n4 is not in the cluster: it keeps Ceph 16, and is the old client. Each test takes the cluster as the
one before has left it.
"""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys
import sysconfig
from collections.abc import Callable, Iterator
from functools import partial

import pytest
import rados

from calamari_demo.rack import RackHost
from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.packages import offer
from tests.fixtures.rack import Managed, own_rack

from .test_upgrade import FORCE, PACKAGES, WRITE, autoscale_mode, upgrade

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(3600)]

OLD, NEW = "18.2.7", "20.2.4"
NAMES = ["n1", "n2", "n3"]
DOCUMENT = {
    "hosts": NAMES,
    "ceph_version": OLD,
    "mon": {"count": 3},
    "mgr": {"count": 2},
    "osds": [{"data_devices": {"all": True}}],
    "services": [{"service_type": "mds", "service_id": "home", "placement": {"count": 2}}],
    "config": {"mon": {"mon_data_avail_warn": 2}},
}


@pytest.fixture(scope="module")
def lab(new_path: NewPath) -> Iterator[Deployed]:
    """Not named `deployed`: that would have to be HEALTH_OK before each test, with an OSD on n4."""
    with own_rack(new_path("own")) as managed:
        yield on_ceph_18(managed)


def offer_ceph_18(managed: Managed) -> None:
    hosts = [managed.rack.hosts[name] for name in NAMES]
    offer(hosts, *PACKAGES, suite="trixie")
    for host in hosts:
        # Ceph's packages bring another python3, and the minion must still be able to start
        host.run("ln", "-sf", os.path.realpath(sys.executable), f"{sys.prefix}/bin/python3")
    for host in hosts[:2]:  # that of n3 is left with the slower `ceph` program when it restarts
        host.run("cp", rados.__file__, sysconfig.get_path("platlib"))


def on_ceph_18(managed: Managed) -> Deployed:
    offer_ceph_18(managed)
    made = declare(managed, "lab", **DOCUMENT)
    made.wait_until(lambda: made.declared()["state"] == "Ready", made.declared, 1500)
    made.until(lambda: are_all_osds_up(made))
    for pool in ("plain", "meta", "data"):
        made.says(f"osd pool create {pool} 8")
    made.says("osd pool application enable plain rados")
    made.says("fs new home meta data")
    return made


def key_types(lab: Deployed) -> dict[str, str]:
    return {
        "{type_str}.{id}".format(**each["entity"]): each["auth"]["key"]["type_str"]
        for each in lab.ceph("auth", "dump-keys")["data"]["secrets"]
    }


def key_of(lab: Deployed, entity: str) -> str:
    return lab.says(f"auth get-key {entity}").strip()


def osd_on(lab: Deployed, host: str) -> tuple[str, str]:
    """Its name and its directory."""
    (name,) = (row["id"] for row in lab.get("daemon?type=osd") if row["host"] == host)
    return name, f"/var/lib/ceph/{lab.fsid}/{name}"


def label_on(lab: Deployed, host: str) -> str:
    device = lab.hosts[host].disks[0]
    return lab.hosts[host].run("sh", "-c", f"head -c 4096 {device} | tr -cd '[:print:]'").stdout


def act(lab: Deployed, name: str, verb: str) -> None:
    given = FORCE if verb == "stop" else {}
    lab.wait_for_request(lab.admin.post(lab.path(f"daemon/{name}/{verb}"), given))


def control(lab: Deployed, verb: str, **given: object) -> None:
    reply = lab.admin.post(f"orchestrator/{lab.fsid}/{verb}_upgrade", given)
    assert reply.status_code == 200, reply.text


def go_on_until(lab: Deployed, holds: Callable[[], object]) -> None:
    def holds_unless_paused() -> object:
        assert not (row := upgrade(lab)) or not row["paused"], row
        return holds()

    lab.wait_until(holds_unless_paused, lambda: upgrade(lab), 1800)


def are_all_osds_up(lab: Deployed) -> bool:
    return all(osd["up"] for osd in lab.ceph("osd", "dump")["osds"])


def restore_keyring_from_label(host: RackHost, directory: str) -> None:
    """As ceph-volume does at each boot. These hosts have no LVM."""
    host.run("truncate", "--size=0", f"{directory}/keyring")
    host.run("ceph-bluestore-tool", "prime-osd-dir", "--dev", host.disks[0], "--path", directory)


def test_all_daemons_get_new_keys_despite_kills_and_an_old_client_sees_no_error(
    lab: Deployed,
) -> None:
    def rotates(name: str) -> bool:
        return any(f"Rotating the key of {name}" in line for line in lab.headlines())

    for host in NAMES[1:]:  # as the labels of ceph-volume have it
        name, _ = osd_on(lab, host)
        tell = "ceph", "tell", name, "rotate-stored-key", "-i", "-"
        run = partial(lab.hosts["n1"].run, *tell, stdin=key_of(lab, name), check=False)
        lab.until(lambda run=run: run().returncode == 0)  # it may still be booting
    old = lab.hosts["n4"]
    for file in ("/etc/ceph/ceph.conf", "/etc/ceph/ceph.client.admin.keyring"):
        old.run("tee", file, stdin=lab.hosts["n1"].run("cat", file).stdout)
    clients = {
        each["entity"]: each["key"]
        for each in lab.ceph("auth", "ls")["auth_dump"]
        if each["entity"].startswith("client.")
    }
    offer([lab.hosts[name] for name in NAMES], *PACKAGES, suite="forky")

    words = [*old.entrance(), "python3", "-c", WRITE]
    with subprocess.Popen(
        words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as client:
        try:
            client.stdout.readline()
            control(lab, "start", version=NEW)
            go_on_until(lab, lambda: rotates("mon"))
            lab.managed.crash("cthulhu", random.Random(0))
            go_on_until(lab, lambda: rotates("mgr"))
            control(lab, "pause")
            row = upgrade(lab)
            assert (row["phase"], row["keys_done"] + len(row["keys_left"])) == ("keys", 10)
            control(lab, "resume")

            # Between the new key in the label and the restart
            name, directory = osd_on(lab, "n2")
            go_on_until(lab, lambda: rotates(osd_on(lab, "n1")[0]))
            watch = (
                f"until grep -q 'key = Ag' {directory}/keyring; do sleep 0.01; done; kill -USR2 1"
            )
            lab.hosts["n2"].run("sh", "-c", watch, timeout=600)
            lab.hosts["n2"].start_minion()
            go_on_until(lab, lambda: upgrade(lab) is None)
            assert int(client.communicate(timeout=300)[0]) > 100
        finally:
            client.kill()

    types = key_types(lab)
    assert [kind for name, kind in types.items() if not name.startswith("client.")] == [
        "aes256k"
    ] * 8
    assert {name: key_of(lab, name) for name in clients} == clients
    monmap = lab.ceph("mon", "dump")
    assert monmap["auth_service_cipher"]["name"] == "aes256k"
    assert monmap["auth_preferred_cipher"]["name"] == "aes"
    lab.until(lambda: lab.ceph("health")["status"] == "HEALTH_WARN")
    assert "osd_key" not in label_on(lab, "n1")
    assert key_of(lab, name) in label_on(lab, "n2")


def test_no_new_key_is_in_a_log_the_database_or_the_job_cache(lab: Deployed) -> None:
    names = [name for name, kind in key_types(lab).items() if kind == "aes256k"]
    secrets = "\n".join(key_of(lab, name) for name in names)
    rack = lab.managed.rack
    places = [rack.directory / "srv", rack.directory / "salt"]
    places += [rack.hosts[name].home / "upper/var/log" for name in NAMES]
    places += [rack.hosts[name].console for name in NAMES]
    words = ["grep", "--recursive", "--files-with-matches", "--fixed-strings", "--file=-"]
    found = subprocess.run([*words, *places], input=secrets, capture_output=True, text=True)
    assert (found.returncode, found.stdout) == (1, "")


def test_an_osd_starts_from_its_label_and_after_a_power_cut(lab: Deployed) -> None:
    (name, directory), host = osd_on(lab, "n2"), lab.hosts["n2"]
    act(lab, name, "stop")
    restore_keyring_from_label(host, directory)
    act(lab, name, "start")
    lab.until(lambda: are_all_osds_up(lab))
    epoch = lab.ceph("osd", "dump")["epoch"]
    host.power_off()
    host.boot()
    lab.until(lambda: lab.ceph("osd", "info", name)["up_from"] > epoch)
    lab.until(lambda: len(lab.ceph("quorum_status")["quorum"]) == 3)


def test_an_old_client_connects_when_all_tickets_have_the_new_cipher(lab: Deployed) -> None:
    lab.says("auth wipe-rotating-service-keys")  # instead of waiting for hours
    lab.until(lambda: "ROTATING" not in json.dumps(lab.ceph("health")))
    old = lab.hosts["n4"]
    assert "version 16" in old.run("rados", "--version").stdout
    old.run("rados", "--pool=plain", "put", "late", "-", stdin="written", timeout=240)
    assert old.run("rados", "--pool=plain", "get", "late", "-").stdout == "written"


def test_a_daemon_that_is_deployed_afterwards_gets_the_new_type(lab: Deployed) -> None:
    lab.change(mgr={"count": 3}, ceph_version=NEW)
    lab.until(lambda: len(lab.daemons("mgr")) == 3)
    assert {key_types(lab)[name] for name in lab.daemons("mgr")} == {"aes256k"}


def test_an_upgrade_to_the_running_version_rotates_the_old_key_of_a_stopped_osd(
    lab: Deployed,
) -> None:
    (name, directory), host = osd_on(lab, "n3"), lab.hosts["n3"]
    act(lab, name, "stop")
    host.run("tee", f"{directory}/keyring", stdin=lab.says(f"auth rotate {name} --key-type aes"))
    act(lab, name, "stop")  # its reply has the host's new report
    before = len(lab.headlines())
    control(lab, "start", version=NEW)
    go_on_until(lab, lambda: upgrade(lab) is None)
    lab.until(lambda: autoscale_mode(lab) == "on")
    steps = [line for line in lab.headlines()[:-before] if "pg_autoscale_mode" not in line]
    assert steps == [f"Rotating the key of {name} on n3"]
    assert (key_types(lab)[name], lab.daemon(name)["state"]) == ("aes256k", "stopped")
    restore_keyring_from_label(host, directory)
    act(lab, name, "start")
    lab.until(lambda: are_all_osds_up(lab))
