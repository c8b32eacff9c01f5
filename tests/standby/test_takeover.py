"""The standby takes over from a server that fails."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest

from .takeovers import cluster_with_standby, fail_during_changes
from .two_servers import two_servers

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]


@pytest.mark.smoke
def test_the_standby_takes_over_the_address_the_session_and_the_hosts(new_path):
    with two_servers(new_path("standby"), hosts=1) as servers:
        servers.add_standby()
        servers.first.power_off()
        managed = servers.managed
        managed.wait_for(lambda: servers.states().get("two") == "active", 120, 0.5)
        events = servers.call("GET", "event?page_size=500", timeout=60).json()["results"]
        assert "Calamari server two has taken over from one" in [row["message"] for row in events]
        taken_over_at = datetime.now(UTC)

        def has_reported():
            host = servers.call("GET", "server/n1.rack.demo", timeout=60).json()
            return datetime.fromisoformat(host["last_contact"]) > taken_over_at

        managed.wait_for(has_reported, 120, 0.5)


@pytest.mark.blocking
def test_no_accepted_request_is_lost_or_executed_twice(new_path):
    with cluster_with_standby(new_path("standby")) as (servers, lab):
        print(fail_during_changes(servers, lab, "frozen", seed=0))
        events = [row["message"] for row in lab.admin.get("event?page_size=500").json()["results"]]
        assert "Calamari server two has taken over from one" in events
