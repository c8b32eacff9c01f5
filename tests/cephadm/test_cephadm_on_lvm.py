"""The real cephadm 20 with OSDs on LVM and dm-crypt. What Calamari says is compared with what the host
and Ceph show. The tests build on each other."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.connected import Bare, bare_server
from tests.fixtures.guests.guest import Guest as LvmHost
from tests.fixtures.systemd.cephadm import MARKS, cephadm_shell, cephadm_with_lvm
from tests.fixtures.systemd.guest import Guest

from .by_key import Cluster, in_network_of

pytestmark = [*MARKS, pytest.mark.rotating]
FIRST_DISK, SECOND_DISK, THIRD_DISK = "/dev/ubdb", "/dev/ubdc", "/dev/ubdd"


class LvmCluster(Cluster):
    def __init__(self, server: Bare, first: Guest, second: LvmHost) -> None:
        super().__init__(server, first, daemons=6)
        self.second = second

    def ceph(self, script: str) -> str:
        return cephadm_shell(self.first, script)

    def layers(self, disk: str) -> list[str]:
        """What the kernel has stacked on the disk, such as `lvm` and `crypt`."""
        return self.second.run(f"lsblk --noheadings --list --output TYPE {disk}").split()[1:]

    def is_blank(self, disk: str) -> bool:
        return not self.layers(disk) and not self.second.run(f"wipefs {disk}")

    def make_osd(self, disk: str, **body: Any) -> dict[str, Any]:
        path = f"disk/ceph2:{disk.removeprefix('/dev/')}/make_osd"
        return self.finish(self.change("post", path, **body))

    def assert_data_are_whole(self) -> None:
        self.ceph("""for name in $(seq 8); do
            test "$(rados -p data get $name - | sha256sum)" = "$(seq $name 100000 | sha256sum)"
        done""")


def codes(problem: dict[str, Any]) -> list[str]:
    return [risk["code"] for risk in problem["risks"]]


@pytest.fixture(scope="module")
def cluster(new_path: NewPath) -> Iterator[LvmCluster]:
    with (
        cephadm_with_lvm(new_path("hosts")) as (first, second),
        in_network_of(first),
        bare_server(new_path("server")) as server,
    ):
        yield LvmCluster(server, first, second)


def test_an_encrypted_and_a_plain_osd_are_created(cluster: LvmCluster) -> None:
    cluster.wait_for("disk", lambda rows: sum(row["available"] for row in rows) == 3)
    assert "it is osd.1; it is encrypted" in cluster.make_osd(FIRST_DISK, encrypted=True)["status"]
    assert "it is osd.2" in cluster.make_osd(SECOND_DISK)["status"]
    assert cluster.layers(FIRST_DISK) == ["lvm", "crypt"]
    assert cluster.layers(SECOND_DISK) == ["lvm"]
    # No service of cephadm would take these paths by itself
    assert "/dev/" not in cluster.ceph("ceph orch ls osd --export")
    cluster.ceph("""ceph osd pool create data 8 --size 2
        ceph osd pool application enable data rbd
        ceph osd pool set .mgr size 2
        for name in $(seq 8); do seq $name 100000 | rados -p data put $name -; done""")


def test_accepting_the_only_grafana_does_not_accept_blocked_io(cluster: LvmCluster) -> None:
    cluster.settle()
    cluster.wait_for("/host/ceph2/ok_to_stop", lambda row: len(row["risks"]) == 1)
    (grafana,) = cluster.refusal("/host/ceph2/enter_maintenance")["risks"]
    assert grafana["accept"] == ["no_monitoring:grafana.ceph2"]
    unit = f"ceph-{cluster.fsid}@osd.0"
    cluster.first.run("systemctl", "stop", unit)
    try:
        cluster.wait_for("osd/0", lambda osd: not osd["up"])
        refused = cluster.refusal("/host/ceph2/enter_maintenance", accept_risks=grafana["accept"])
        assert "pgs_inactive" in codes(refused)
        assert "no_monitoring" not in codes(refused)
        assert "osd.0" in refused["detail"]
        assert cluster.second.succeeds(f"systemctl is-active ceph-{cluster.fsid}@osd.1")
    finally:
        cluster.first.run("systemctl", "start", unit)


def test_maintenance_with_that_risk_leaves_cephadms_other_checks_on(cluster: LvmCluster) -> None:
    cluster.wait_for("/host/ceph2/ok_to_stop", lambda row: codes(row) == ["no_monitoring"])
    row = cluster.change("post", "/host/ceph2/enter_maintenance", accept_risks=["no_monitoring"])
    done = cluster.finish(row)
    assert done["commands"] == ["ceph orch host maintenance enter ceph2 --force"]
    assert done["status"] == "Completed successfully"
    assert not cluster.second.succeeds(f"systemctl is-active ceph-{cluster.fsid}@osd.1")
    cluster.finish(cluster.change("post", "/host/ceph2/exit_maintenance"))
    cluster.settle()


def test_a_service_may_not_replace_an_encrypted_osd_with_a_plain_one(cluster: LvmCluster) -> None:
    """A key of the profile `manage` cannot ask the monitors about dm-crypt keys; `storage` can."""
    spec = {
        "service_type": "osd",
        "service_id": "plain",
        "placement": {"host_pattern": "ceph2"},
        "spec": {"data_devices": {"paths": [FIRST_DISK, SECOND_DISK]}},
    }
    cluster.ceph(f"echo '{json.dumps(spec)}' | ceph orch apply -i -")

    def findings() -> list[str]:
        refused = cluster.refusal("osd_removal", osd=1, others=[2], replace=True, zap=True)
        return [
            risk["detail"].partition(", but osd.plain")[0]
            for risk in refused["risks"]
            if risk["code"] == "not_encrypted"
        ]

    cluster.settle()
    assert findings() == ["osd.1 may be encrypted", "osd.2 may be encrypted"]
    cluster.change("patch", f"/connection/{cluster.fsid}", **cluster.key("storage"))
    cluster.settle()
    assert findings() == ["osd.1 is encrypted"]
    cluster.ceph("ceph orch rm osd.plain --force")


def test_the_replacement_of_an_encrypted_osd_is_encrypted(cluster: LvmCluster) -> None:
    cluster.settle()
    old = cluster.get("osd/1")["uuid"]
    refused = cluster.refusal("osd_removal", osd=1, replace=True)
    assert f"{FIRST_DISK} (disk1) on ceph2" in refused["detail"]
    done = cluster.finish(cluster.change("post", "osd_removal", osd=1, replace=True, zap=True))
    assert f"wiping {FIRST_DISK} (disk1) on ceph2" in done["headline"]
    assert f"{FIRST_DISK} on ceph2 is empty" in done["status"]
    assert cluster.is_blank(FIRST_DISK)
    row = cluster.wait_for("osd_removal/1", lambda row: THIRD_DISK in row["new_disks"])
    assert (row["phase"], row["encrypted"]) == ("waiting_for_disk", True)
    assert cluster.refusal("disk/ceph2:ubdd/make_osd")["field"] == "encrypted"
    done = cluster.finish(cluster.change("patch", "osd_removal/1", new_disk=THIRD_DISK))
    assert "it is osd.1; it is encrypted" in done["status"]
    assert cluster.layers(THIRD_DISK) == ["lvm", "crypt"]
    assert cluster.get("osd/1")["uuid"] != old
    cluster.settle()
    cluster.assert_data_are_whole()


def test_a_wipe_that_fails_on_a_busy_volume_fails_the_request(cluster: LvmCluster) -> None:
    cluster.settle()
    cluster.second.run(f"""
        volume=$(lsblk --noheadings --list --paths --output NAME {SECOND_DISK} | tail -n 1)
        systemd-run --unit=holder --property=StandardInput=file:$volume sleep infinity""")
    done = cluster.ended(cluster.change("post", "osd_removal", osd=2, zap=True)["request"])
    assert f"{SECOND_DISK} (disk2) on ceph2 still holds the data of osd.2" in done["error_message"]
    assert cluster.layers(SECOND_DISK) == ["lvm"]
    assert [osd["id"] for osd in cluster.get("osd")] == [0, 1]


def test_a_drain_says_why_it_waits_and_ends_when_ceph_has_no_osd_there(cluster: LvmCluster) -> None:
    cluster.wait_for("sync_object/pg_summary", lambda pgs: [*pgs["all"]] == ["active+clean"])
    cluster.wait_for("daemon/osd.1/ok_to_stop", lambda row: row["ok_to_stop"])
    row = cluster.change("post", "/host/ceph2/drain", accept_risks=["never_clean"])
    # Otherwise cephadm keeps the Grafana, because no other host has its label
    cluster.ceph("ceph orch apply grafana --placement=ceph2")
    request = f"/request/{row['request']}"
    cluster.wait_for("/host/ceph2", lambda host: host["daemons"] == ["osd.1"])
    waiting = cluster.wait_for(request, lambda now: "Waiting does not help" in now["status"])
    assert "the rule replicated_rule needs" in waiting["status"]
    cluster.ceph("""ceph config set mon mon_allow_pool_size_one true
        for pool in $(ceph osd pool ls); do
            ceph osd pool set $pool size 1 --yes-i-really-mean-it
        done""")
    status = cluster.finish(row)["status"]
    assert "the disks of osd.1 are not wiped; grafana has no daemon now" in status
    assert cluster.ceph("ceph osd ls").split() == ["0"]
    assert not cluster.second.run(f"podman ps --quiet --filter name=ceph-{cluster.fsid}")
    cluster.assert_data_are_whole()
