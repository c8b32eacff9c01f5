"""The agent reads the counters of a daemon of its host, and cthulhu makes rows of them.

The admin sockets are served here; what they answer was recorded from an OSD of Ceph 16.2.15.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from calamari_agent import perf_counters
from calamari_agent.protocol.problems import AgentError
from calamari_agent.settings import Settings
from calamari_sim.perf_sockets import Daemon, PerfSocket
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NoReply
from cthulhu.rados.osds.counters import counters_of

RECORDED = Path(__file__).resolve().parents[1] / "fixtures" / "recorded" / "osd_16.2.15.json"
FSID = "1c8a4a2c-9f2f-4f2e-8f5e-2f1f6c3b7a10"


class Host(ClusterView):
    """A cluster whose one agent, that of node1, is this process."""

    connection = None

    def __init__(self, settings: Settings) -> None:
        self.fsid, self.servers, self.settings = FSID, self, settings  # type: ignore[assignment]

    def fqdn_of_service(self, fsid: str, kind: str, name: str) -> str | None:
        return "node1" if name == "3" else None

    def minion_of(self, fqdn: str) -> str:
        return fqdn

    def call(self, function: str, *arguments: Any, **keywords: Any) -> Any:
        assert (function, keywords["minion_id"]) == ("ceph.perf_counters", "node1")
        return perf_counters.read(self.settings, *arguments)


def test_counters_come_with_their_units_and_kinds(agent_settings: Settings) -> None:
    with PerfSocket(agent_settings.run_dir / "ceph-osd.3.asok", Daemon(RECORDED, FSID).answer):
        told = counters_of(Host(agent_settings), "osd.3")
    found = {one.id: one for one in told.counters}
    assert len(found) == len(told.counters) > 300
    written, latency = found["osd.op_w_in_bytes"], found["osd.op_w_latency"]
    assert (written.kind, written.unit, written.count) == ("counter", "bytes", None)
    assert (latency.kind, latency.unit) == ("average", "seconds")
    assert latency.count is not None
    assert "latency" in latency.description.lower()
    assert found["osd.numpg"].kind == "gauge"


def test_a_daemon_of_another_host_or_cluster_is_not_taken_for_it(agent_settings: Settings) -> None:
    with pytest.raises(NoReply, match=r"osd\.4"):
        counters_of(Host(agent_settings), "osd.4")
    other = Daemon(RECORDED, "another")
    with (
        PerfSocket(agent_settings.run_dir / "ceph-osd.3.asok", other.answer),
        pytest.raises(AgentError, match="no such daemon"),
    ):
        perf_counters.read(agent_settings, FSID, "osd.3")
