"""The manager's consent counts for nothing while OSDs do not report to it. The manager is scripted;
`test_losses_of_knowledge.py` freezes real OSDs."""

from __future__ import annotations

import pytest

from calamari_api.verdict import Verdict
from cthulhu.cluster.manager_contact import Doubt, ManagerContact
from cthulhu.orchestrator.safety_checks import SafetyChecks
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map


def test_no_osd_may_be_stopped_or_destroyed(
    calls: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    calls.cluster_says("node1", osd_map=osd_map({"node1": [0]}))
    view = calls.manager.cluster(FSID).view
    monkeypatch.setattr(view.asker, "ask", lambda commands, *_, **__: [{} for _ in commands])
    monkeypatch.setattr(view, "check_stop", lambda osds: Verdict.ok())
    questions = {"ok_to_stop": "ok_to_stop", "safe_to_destroy": "safe"}
    assert all(calls.get(f"osd/0/{name}", FSID)[flag] for name, flag in questions.items())

    monkeypatch.setattr(ManagerContact, "doubt", Doubt.NO_REPORTS)
    for name, flag in questions.items():
        row = calls.get(f"osd/0/{name}", FSID)
        assert (row[flag], row["verdict"]["state"]) == (False, "unknown")
    admission = SafetyChecks(lambda: view, lambda: None).read(["osd.0"])
    assert (admission.live, admission.error) == (None, Doubt.NO_REPORTS.sentence)
