"""A plan that an earlier release stored, with its headlines, still shows the right progress."""

from __future__ import annotations

from cthulhu.base.clock import now
from cthulhu.orchestrator.pending_changes import pending_changes, progress, stored_plan
from cthulhu.persistence.orchestrator import Declaration
from tests.fixtures.orchestrator.declared import declared_model
from tests.fixtures.orchestrator.model import FSID, Model

SPEC = {
    "hosts": ["n1", "n2"],
    "mon": {"count": 1},
    "mgr": {"count": 1},
    "osds": [{"data_devices": {"all": True}}],
    "services": [{"service_type": "mds", "service_id": "home", "placement": {"hosts": ["n1"]}}],
}
OF_9941781 = [
    ("Make the cluster, with a monitor and a manager on n1", "mon", "n1"),
    ("Give n2 the cluster's ceph.conf and keys", "", "n2"),
    ("Make an OSD of /dev/sdb on n1", "osd.all", "n1"),
    ("Make an OSD of /dev/sdb on n2", "osd.all", "n2"),
    ("Add a daemon of mds.home on n1", "mds.home", "n1"),
]


def declaration(steps: list[tuple[str, str, str]]) -> Declaration:
    plan = [{"headline": line, "service": service, "host": host} for line, service, host in steps]
    return Declaration("lab", 1, FSID, "", plan, now(), "me")


def shown(model: Model) -> list[tuple[str, bool]]:
    snapshot = model.snapshot()
    rows = progress(snapshot, stored_plan(declaration(OF_9941781)), pending_changes(snapshot))
    return [(row.headline, row.done) for row in rows]


def test_each_step_is_shown_once_and_is_done_only_after_it_has_run() -> None:
    model = declared_model(SPEC, Model(2))
    headlines = [step.headline for step in pending_changes(model.snapshot())]
    assert len(headlines) == len(OF_9941781)
    assert shown(model) == [(headline, False) for headline in headlines]
    model.settle()
    assert shown(model) == [(headline, True) for headline in headlines]


def test_the_other_headlines_are_translated_or_stay() -> None:
    expected = {
        "Look at the disks of n1": "Scan the disks of n1",
        "Empty and remove osd.1 on n2": "Drain and remove osd.1 on n2",
        "Turn stretch mode on": "Enable stretch mode",
        "Make Calamari the backend of ceph orch": "Make Calamari the backend of ceph orch",
    }
    plan = stored_plan(declaration([(old, "", "") for old in expected]))
    assert [step.headline for step in plan] == list(expected.values())
