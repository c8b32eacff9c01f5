"""Ceph 18 and 20 add fields to a specification that nobody wrote. These are what their classes send."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.errors import Invalid
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.specs import ServiceSpec
from cthulhu.orchestrator.steps.daemons import options_of

INGRESS = {"backend_service": "rgw.a", "frontend_port": 80, "monitor_port": 81, "virtual_ip": "::1"}


def sent(name: str, **options: Any) -> dict[str, Any]:
    return {"service_name": name, "placement": {"count": 1}, "spec": options}


@pytest.mark.parametrize(
    ("name", "written", "added"),
    [
        ("rgw.web", {}, {"rgw_exit_timeout_secs": 120}),
        ("grafana", {}, {"anonymous_access": True, "protocol": "https"}),
        ("ingress.web", INGRESS, {"first_virtual_router_id": 50}),
    ],
)
def test_what_ceph_adds_changes_nothing(name: str, written: Any, added: Any) -> None:
    plain = ServiceSpec.from_json(sent(name, **written))
    assert ServiceSpec.from_json(sent(name, **written, **added)) == plain


def test_a_timeout_that_somebody_chose_is_not_dropped() -> None:
    with pytest.raises(Invalid, match="goes under `config`") as refusal:
        checked(sent("rgw.web", rgw_exit_timeout_secs=30))
    assert refusal.value.field == "rgw_exit_timeout_secs"


def test_a_zone_group_reaches_the_gateway() -> None:
    place = {"rgw_realm": "world", "rgw_zonegroup": "europe", "rgw_zone": "east"}
    spec = checked(sent("rgw.web", rgw_exit_timeout_secs=120, **place))
    assert options_of(spec) == place
