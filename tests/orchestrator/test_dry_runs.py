"""A dry run writes no event, through any entry point."""

from __future__ import annotations

import pytest

from tests.fixtures.service.lab import LAB, MDS, versions

from .test_entry_points_agree import CLUSTER, entries  # noqa: F401

pytestmark = pytest.mark.thorough


def test_a_dry_run_writes_no_event_and_stores_nothing(there, entries):  # noqa: F811
    def events():
        there.manager.eventer.flush(5)
        return there.service.get("event")

    before, preview = events(), MDS | {"preview_only": True}
    drives = {"service_type": "osd", "service_id": "a", "placement": {"host_pattern": "*"}}
    drives |= {"data_devices": {"all": True}, "preview_only": True}
    entries["orch"].call("apply", {"specs": [{"service_type": "host", "hostname": "n2"}, preview]})
    entries["orch"].call("apply_mds", {"spec": preview})
    entries["orch"].call("apply_drivegroups", {"specs": [drives]})
    entries["orch"].call("plan", {"spec": [preview]})
    entries["ctl"].call("service apply --dry-run -f {file}", MDS)
    entries["ctl"].call("apply --name lab --dry-run -f {file}", LAB)
    entries["rest"].call("POST", f"{CLUSTER}/service_plan", {"specs": [MDS]})
    entries["rest"].call("POST", "cluster_spec/lab/plan", {"document": LAB})
    assert events() == before
    assert (versions(there), there.manager.orchestrator.services(LAB["fsid"])) == ({}, [])
    entries["orch"].call("apply", {"specs": [MDS]})
    assert events() != before
