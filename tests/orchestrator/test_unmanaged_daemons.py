"""What Calamari says about daemons that it does not run."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from cthulhu.errors import Conflict, NotFound
from cthulhu.orchestrator.actions import daemons
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.world import service

from .test_adopted_hosts import AdoptedHosts
from .test_adopted_hosts import old as old

pytestmark = pytest.mark.thorough


def restart(old: AdoptedHosts) -> None:
    daemons.act(old.manager.orchestrator, FSID, "mds.x", "restart", old.orchestrator.caller, True)


def test_the_cluster_is_asked_whether_one_may_stop(old: AdoptedHosts) -> None:
    (monitor,) = [name for name in old.model.hosts["n1"].daemons if name.startswith("mon.")]
    assert "would lose quorum" in daemons.ok_to_stop(old.manager.orchestrator, FSID, monitor).reason
    assert daemons.ok_to_stop(old.manager.orchestrator, FSID, "mds.x").ok_to_stop


@pytest.mark.parametrize(
    ("tool", "advice"),
    [(None, "add it first"), ("cephadm", "use `ceph orch "), ("rook", "in Kubernetes")],
)
def test_a_refusal_says_what_runs_them(old: AdoptedHosts, tool: str | None, advice: str) -> None:
    minion_id = old.model.hosts["n2"].desired.minion_id
    old.service.server_says(minion_id, service("mds", "x", deployed_by=tool))
    with pytest.raises(Conflict, match=advice):
        restart(old)
    with pytest.raises(NotFound, match=advice):
        old.post("host/n2/command/enter_maintenance")
    with pytest.raises(NotFound, match="host with id n9 not found"):
        old.post("host/n9/command/enter_maintenance")


def test_one_of_cephadm_is_not_restarted_even_on_a_managed_host(old: AdoptedHosts) -> None:
    old.adopt()
    host = old.model.hosts["n2"]
    host.daemons["mds.x"] = replace(host.daemons["mds.x"], controllable=False)
    old.say(host)
    old.service.server_says(host.desired.minion_id, service("mds", "x", deployed_by="cephadm"))
    with pytest.raises(Conflict, match=r"`ceph orch daemon restart mds\.x`"):
        restart(old)
