"""On the real cephadm 20 with three hosts, `calamari` says what cannot end, and what it cannot know.

The tests build on each other, and print what the commands have said.
"""

from __future__ import annotations

import json
import subprocess
import sys
import time
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.connected import bare_server
from tests.fixtures.playbooks import environment_for
from tests.fixtures.systemd.cephadm import MARKS, cephadm_shell, three_cephadm_hosts
from tests.fixtures.systemd.guest import Guest

from .by_key import PATIENCE, Cluster, in_network_of

pytestmark = [*MARKS, pytest.mark.rotating]

DOWNTIME_SECONDS = 40


@pytest.fixture(scope="module")
def hosts(new_path: NewPath) -> Iterator[list[Guest]]:
    with three_cephadm_hosts(new_path("hosts")) as guests:
        yield guests


@pytest.fixture(scope="module")
def cluster(hosts: list[Guest], new_path: NewPath) -> Iterator[Cluster]:
    with in_network_of(hosts[0]), bare_server(new_path("server")) as server:
        made = Cluster(server, hosts[0], daemons=12, hosts=3)
        made.settle()
        yield made


def calamari(cluster: Cluster, line: str, status: int = 0, given: str = "") -> str:
    """Run the client as a script does, and return all its output."""
    done = subprocess.run(
        [sys.executable, "-m", "calamari_client", *line.split()],
        env=environment_for(cluster.server),
        input=given,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=PATIENCE,
        check=False,
    )
    print(f"$ calamari {line}\n{done.stdout}")
    assert done.returncode == status, done.stdout
    return done.stdout


def monitors(count: int) -> dict[str, object]:
    return {"service_type": "mon", "placement": {"count": count}}


def test_the_drain_of_one_of_three_hosts_is_refused(cluster: Cluster) -> None:
    said = calamari(cluster, "host drain ceph3 --accept-risk named_in_placement", status=1)
    assert "needs 3 hosts, and would have 2" in said
    assert "--accept-risk never_clean" in said
    host = cluster.get("/host/ceph3")
    assert (host["status"], "mon.ceph3" in host["daemons"]) == ("ok", True)


def test_five_monitors_on_three_hosts_are_fine(cluster: Cluster) -> None:
    cluster.finish(cluster.change("put", "service/mon", spec=monitors(5)))
    row = cluster.get("service/mon")
    assert (row["running"], row["size"], row["status"]) == (3, 5, "ok")


def test_a_rolling_restart_is_waited_for(cluster: Cluster) -> None:
    said = calamari(cluster, "service restart crash --wait")
    assert said.count("Completed successfully") == 3


def test_a_dead_gateway_is_restarted_without_a_risk(cluster: Cluster) -> None:
    (gateway,) = cluster.get("service/rgw.s3")["daemons"]
    cluster.first.run("systemctl", "stop", f"ceph-{cluster.fsid}@{gateway}")
    cephadm_shell(cluster.first, "ceph orch ps --refresh")
    cluster.wait_for(f"daemon/{gateway}", lambda row: row["state"] in ("stopped", "error"))
    calamari(cluster, f"daemon restart {gateway}")
    assert cluster.get(f"daemon/{gateway}")["state"] == "running"


def test_a_long_reboot_leaves_no_failed_request(cluster: Cluster, hosts: list[Guest]) -> None:
    host = hosts[2]
    link = host.shell(f"ip -o address show to {host.address}").split()[1]
    calamari(cluster, "reservation create ceph3")
    (reservation,) = cluster.get("host_reservation")
    path = f"host_reservation/{reservation['id']}"
    host.run("ip", "link", "set", link, "down")
    try:
        calamari(cluster, "reservation release ceph3 --finished")
        cluster.wait_for(path, lambda row: "cephadm cannot reach it yet" in row["status"])
        time.sleep(DOWNTIME_SECONDS)
        assert "cephadm cannot reach it yet" in cluster.get(path)["status"]
    finally:
        host.run("ip", "link", "set", link, "up")
    began = time.monotonic()
    cluster.wait_for(path, lambda row: row["state"] == "complete")
    print(f"It has ended {time.monotonic() - began:.0f} s after the host's return")
    assert [row for row in cluster.get("/request")["results"] if row["error"]] == []


def test_a_request_ends_when_its_spec_is_replaced(cluster: Cluster) -> None:
    """cephadm deploys nothing on a host in maintenance, so the first spec cannot take effect."""
    cluster.finish(cluster.change("post", "/host/ceph3/enter_maintenance"))
    try:
        spec = {"service_type": "nfs", "service_id": "a", "placement": {"hosts": ["ceph3"]}}
        request = cluster.change("post", "service", spec=spec)["request_id"]
        cluster.wait_for(
            f"/request/{request}",
            lambda row: (
                row["status"].startswith("Waiting for cephadm to start") or row["completed_at"]
            ),
        )
        cluster.finish(cluster.change("put", "service/nfs.a", spec=spec | {"unmanaged": True}))
        assert "the spec of nfs.a has been replaced" in cluster.ended(request)["status"]
    finally:
        cluster.finish(cluster.change("post", "/host/ceph3/exit_maintenance"))


def test_one_monitor_is_a_risk_and_cephadm_keeps_two(cluster: Cluster) -> None:
    cluster.settle()
    said = calamari(cluster, "service apply -f -", status=1, given=json.dumps(monitors(1)))
    assert "Only 1 of 3 monitors would be left" in said
    words = "service apply -f - --accept-risk few_monitors --accept-risk io_blocked"
    said = calamari(cluster, words, status=1, given=json.dumps(monitors(1)))
    assert "does not stop one of the last two monitors" in said
    time.sleep(DOWNTIME_SECONDS)
    assert cephadm_shell(cluster.first, "ceph mon dump").count("] mon.ceph") == 2


def test_a_read_only_key_cannot_know_of_an_upgrade(cluster: Cluster) -> None:
    assert "No upgrade is in progress" in calamari(cluster, "upgrade status")
    cluster.change("patch", f"/connection/{cluster.fsid}", **cluster.key("read_only"))
    path = f"/orchestrator/{cluster.fsid}"
    row = cluster.wait_for(path, lambda it: "cephx key" in it["why_upgrade_unknown"])
    assert row["unknown"] == [row["why_upgrade_unknown"]]
    assert "It is not known whether" in calamari(cluster, "upgrade status", status=1)
    assert "may be incomplete" in calamari(cluster, "osd removals")
    cluster.wait_for("checkup", lambda rows: any("sed" in (it["note"] or "") for it in rows))
    assert "auth import" not in calamari(cluster, "checkup")
    assert "auth import" in calamari(cluster, "checkup --all")
