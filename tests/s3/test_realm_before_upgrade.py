"""What an upgrade finds out about a real realm."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.storage import Gateway
from cthulhu.orchestrator import multisite
from tests.fixtures.agent import LoadAgent

from .realm import realm

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]


def test_it_has_a_risk_until_the_advised_option_is_set(
    ceph: CephCluster, radosgw: Gateway, load_agent: LoadAgent
) -> None:
    """The view stands for cthulhu's, and passes each query to the real agent."""
    agent = load_agent()

    def ask(commands: list[Any], *_: Any, **__: Any) -> Any:
        outcome = agent.rados_commands(ceph.fsid, "ceph", commands)
        assert not outcome["error"], outcome
        return outcome["results"]

    view: Any = SimpleNamespace(asker=SimpleNamespace(ask=ask))
    assert multisite.risks(view, "20.2.4") == []
    with realm(radosgw, master="default"):
        assert ask([("calamari s3 other-zones", {})]) == [["far"]]
        (risk,) = multisite.risks(view, "20.2.4")
        ceph.ceph(*risk.detail.split("`")[1].split()[1:])
        try:
            assert multisite.risks(view, "20.2.4") == []
        finally:
            ceph.ceph("config", "rm", "client.rgw", multisite.OPTION)
