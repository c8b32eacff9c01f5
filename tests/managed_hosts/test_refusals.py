"""An unmanaged host is left unchanged, and errors have a code and a fix."""

from __future__ import annotations

import errno
from typing import Any

import pytest

from calamari_agent.managing import api
from calamari_agent.protocol.problems import CommandError
from calamari_agent.settings import Settings


@pytest.mark.parametrize("name", api.FUNCTIONS)
def test_an_unmanaged_host_refuses_everything(agent_settings: Settings, name: str) -> None:
    answer = api.call(agent_settings, name, {}, None, None)
    assert answer["error"]
    assert answer["error_code"] == errno.EPERM
    assert answer["problem"]["code"] == "not_managed"
    assert "--manage" in answer["error_status"]
    assert answer["host"] is None


@pytest.mark.parametrize("value", [None, False, "false", "true", 1])
def test_only_a_plain_true_lets_calamari_manage_a_host(value: Any) -> None:
    assert not Settings.from_salt({"calamari": {"manage": value}}, None).manage
    assert Settings.from_salt({"calamari": {"manage": True}}, None).manage


@pytest.mark.parametrize(
    ("error", "code"),
    [
        (OSError(errno.ENOSPC, "No space left on device", "/var/lib/ceph/x"), "no_space"),
        (OSError(errno.EROFS, "Read-only file system", "/etc/ceph/x"), "system_refused"),
        (CommandError(errno.EBUSY, "osd.3 is in use"), "command_refused"),
        (KeyError("x"), "agent_failed"),
    ],
)
def test_whatever_fails_is_reported_and_journalled(
    agent_settings: Settings, monkeypatch: pytest.MonkeyPatch, error: Exception, code: str
) -> None:
    def fail(_host: Any) -> dict[str, Any]:
        raise error

    managed = Settings(
        manage=True, state_dir=agent_settings.state_dir, ceph_conf=agent_settings.ceph_conf
    )
    monkeypatch.setattr(api, "FUNCTIONS", {"rescan": fail})
    monkeypatch.setattr(api.report, "of", lambda _host: {})
    first = api.call(managed, "rescan", {}, "key", None)
    assert first["problem"]["code"] == code
    assert first["problem"]["fix"] in first["error_status"]
    monkeypatch.setattr(api, "FUNCTIONS", {"rescan": lambda _host: {}})
    assert api.call(managed, "rescan", {}, "key", None) == first
