"""An upgrade to a version with stricter signatures is refused until multi-site RGW is prepared.

Hosts and replies are scripted. tests/s3/test_realm_before_upgrade.py asks a real realm.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec
import pytest
from msgspec.structs import replace

from calamari_agent.protocol import checks
from cthulhu.errors import Conflict, NoReply
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service import fake_hosts, world
from tests.fixtures.service.fake_hosts import FakeHosts

pytestmark = pytest.mark.thorough

IN_A_REALM = {"id": "s3.n1", "realm_name": "earth", "zone_name": "near"}
POOL = {"pool": 1, "pool_name": ".rgw.root", "application_metadata": {"rgw": {}}}


class Cluster:
    """It runs 19.2.5, and has one gateway in a realm with the further zone `far`."""

    def __init__(self, there: FakeHosts) -> None:
        self.there = there
        self.gateways: list[dict[str, str]] = [IN_A_REALM]
        self.options: dict[str, str] = {}
        self.zones: Any = ["far"]

    def ask(self, commands: list[Any], *_: Any, **__: Any) -> list[Any]:
        if isinstance(self.zones, Exception):
            raise self.zones
        daemons = {str(at): {"metadata": each} for at, each in enumerate(self.gateways)}
        replies = {
            "service dump": {"services": {"rgw": {"daemons": {"summary": "", **daemons}}}},
            "config dump": [
                {"section": section, "name": "rgw_sigv4_insecure", "value": value}
                for section, value in self.options.items()
            ],
            "calamari s3 other-zones": self.zones,
        }
        replies[checks.LIVE_STATE] = msgspec.to_builtins(self.there.model.live_state())
        return [replies[prefix] for prefix, _ in commands]

    def refusal(self, version: str = "19.2.6", accept_risks: Sequence[str] = ()) -> str:
        path = f"orchestrator/{FSID}/command/start_upgrade"
        try:
            self.there.service.write(
                "POST",
                path,
                version=version,
                accept_risks=["no_quorum", "no_manager", *accept_risks],
            )
        except Conflict as error:
            return error.detail
        return ""


@pytest.fixture
def cluster(there: FakeHosts, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    there.manager.orchestrator.reconciler(FSID).stop()
    monkeypatch.setattr(
        fake_hosts,
        "osd_map",
        lambda *given, **more: world.osd_map(*given, **more) | {"pools": [POOL]},
    )
    there.model.release = "squid"
    for host in there.model.hosts.values():
        host.daemons = {name: replace(old, version="19.2.5") for name, old in host.daemons.items()}
        there.say(host)
    there.send_maps()
    made = Cluster(there)
    monkeypatch.setattr(there.manager.cluster(FSID).view.asker, "ask", made.ask)
    return made


@pytest.mark.parametrize(
    ("facts", "words"),
    [
        ({}, "also has the zones far"),
        ({"gateways": [IN_A_REALM, {"id": "b", "zone_name": "b"}]}, "serves several zones"),
        ({"zones": NoReply("timed out")}, "It is not known whether"),
        ({"gateways": []}, "No gateway runs"),
        ({"options": {"global": "true", "client.rgw.s3": "false"}}, "also has the zones far"),
    ],
)
def test_it_is_refused_with_the_remedy_unless_the_risk_is_accepted(
    cluster: Cluster, facts: dict[str, Any], words: str
) -> None:
    vars(cluster).update(facts)
    refusal = cluster.refusal()
    assert words in refusal
    assert "ceph config set client.rgw rgw_sigv4_insecure true --force" in refusal
    assert cluster.refusal(accept_risks=["multisite"]) == ""


@pytest.mark.parametrize(
    "facts",
    [{"zones": []}, {"gateways": [{"id": "s3.n1"}]}, {"options": {"client.rgw": "true"}}],
)
def test_a_single_zone_and_a_prepared_realm_are_upgraded(
    cluster: Cluster, facts: dict[str, Any]
) -> None:
    vars(cluster).update(facts)
    assert cluster.refusal() == ""


def test_a_version_without_the_stricter_check_needs_no_preparation(cluster: Cluster) -> None:
    assert cluster.refusal("19.2.5") == ""
