"""Each failure is one problem with one resolution in a real Alertmanager, with the shipped timers."""

from __future__ import annotations

import signal
import time
from contextlib import ExitStack

import pytest

from tests.fixtures.receivers import WebServer, listening

from .night import alertmanager, small_cluster, subjects, target

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(2400)]

FLAPPING_SECONDS = 600
DOWN_AND_UP_SECONDS = (25, 15), (10, 45), (40, 90), (15, 20)


def test_a_disk_a_host_a_site_and_a_flapping_osd_with_a_restart_between(bare, new_path):
    directory = new_path("night")
    with ExitStack() as stack:
        manager = stack.enter_context(alertmanager(directory, bare))
        web = stack.enter_context(listening(WebServer()))
        disk, flapping = (
            stack.enter_context(small_cluster(bare, directory, name, osds=3, hosts=3))
            for name in ("disk", "flapping")
        )
        host = stack.enter_context(small_cluster(bare, directory, "host", mons=3, osds=3, hosts=3))
        site = stack.enter_context(small_cluster(bare, directory, "site"))
        # The checkup's findings about such small clusters are problems too
        for rule in bare.admin.get("alert_rule").json():
            if rule["scope"] == "finding" or rule["measure"] == "days_until_unsafe":
                bare.admin.delete(f"alert_rule/{rule['id']}")
        stack.enter_context(target(bare, "pager", "alertmanager", manager.url))
        stack.enter_context(target(bare, "chat", "webhook", f"{web.url}/chat", sends="problems"))

        disk.kill_daemon("osd.1")
        of_host = [name for name in host.daemons() if host.host_of(name).name == "node3"]
        for daemon in of_host:
            host.kill_daemon(daemon)
        site.stop(signal.SIGKILL)

        def repair():
            disk.start_daemon("osd.1")
            for daemon in of_host:
                host.start_daemon(daemon)
            site.start()

        due = [(150, lambda: bare.restart("cthulhu", signal.SIGKILL)), (240, repair)]
        began, round_ = time.monotonic(), 0
        while time.monotonic() - began < FLAPPING_SECONDS:
            down, up = DOWN_AND_UP_SECONDS[round_ % len(DOWN_AND_UP_SECONDS)]
            flapping.kill_daemon("osd.2")
            time.sleep(down)
            flapping.start_daemon("osd.2")
            time.sleep(up)
            round_ += 1
            if due and time.monotonic() - began > due[0][0]:
                due.pop(0)[1]()
        bare.wait_for(lambda: not manager.named("CalamariProblem"), 600, 5)
        time.sleep(6)

        print(*subjects(web, "/chat"), sep="\n")
        found = [manager.histories(ceph.fsid) for ceph in (disk, host, site, flapping)]
        keys = "host/node2 warning", "host/node3 warning", "contact error", "host/node3 warning"
        assert found == [{key: ["firing", "resolved"]} for key in keys]
        history = bare.admin.get(f"cluster/{site.fsid}/health_history").json()["results"]
        assert any(row["code"] == "CALAMARI_NO_CONTACT" and row["to"] for row in history)
