"""When the active server hands over by itself. Database, lease and Salt are stand-ins here;
tests/standby/test_standby.py has real ones."""

from __future__ import annotations

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from calamari_api.resources.management_server import ManagementServerRow
from cthulhu.config import Standby
from cthulhu.standby import servers

OWN = Standby("one", "192.0.2.11", "192.0.2.10")


@pytest.mark.parametrize(
    ("had_address", "has_address", "salt_error", "standby_problem", "seconds", "hands_over"),
    [
        (True, True, None, None, 1000, False),
        (True, False, None, None, 5, False),
        (True, False, None, None, 11, True),
        (True, False, None, "salt-master is down", 1000, False),
        pytest.param(False, False, None, None, 1000, False, id="keepalived has never run"),
        pytest.param(True, True, "timed out", None, 120, False, id="hosts are reconnecting"),
        (True, True, "salt-master is down", None, 181, True),
    ],
)
def test_it_hands_over_only_to_a_ready_standby_and_not_at_once(
    monkeypatch, had_address, has_address, salt_error, standby_problem, seconds, hands_over
):
    other = ManagementServerRow("two", "standby", "192.0.2.12", "2", None, None, standby_problem)
    store, gateway, lease, now = Mock(), SimpleNamespace(error=None), Mock(), [0.0]
    store.run.return_value = [other]
    config = SimpleNamespace(standby=OWN)
    watch = servers.ManagementServers(config, store, Mock(), gateway, lease, lambda: now[0])
    monkeypatch.setattr(servers, "has_address", lambda _: had_address)
    watch.check(OWN, lease)

    monkeypatch.setattr(servers, "has_address", lambda _: has_address)
    gateway.error, now[0] = salt_error, seconds
    watch.check(OWN, lease)
    assert [call.kwargs for call in lease.change.call_args_list] == [
        {"successor": "two"}
    ] * hands_over
