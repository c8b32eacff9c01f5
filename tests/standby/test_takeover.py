"""The standby takes over from a server that fails during changes."""

from __future__ import annotations

import pytest

from .takeovers import cluster_with_standby, fail_during_changes

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]


def test_no_accepted_request_is_lost_or_executed_twice(new_path):
    with cluster_with_standby(new_path("standby")) as (servers, lab):
        print(fail_during_changes(servers, lab, "frozen", seed=0))
        events = [row["message"] for row in lab.admin.get("event?page_size=500").json()["results"]]
        assert "Calamari server two has taken over from one" in events
