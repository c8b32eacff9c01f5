"""What a specification hides from its readers comes back whole."""

from __future__ import annotations

from cthulhu.base.redaction import redacted
from cthulhu.orchestrator.actions.services import with_secrets


def test_a_hidden_secret_that_is_sent_back_stays_as_it_is() -> None:
    known = {"service_type": "iscsi", "spec": {"api_user": "u", "api_password": "p", "pool": "a"}}
    shown = redacted(known)
    assert "p" not in shown["spec"].values()
    shown["spec"]["pool"] = "b"
    assert with_secrets(shown, known)["spec"] == {
        "api_user": "u",
        "api_password": "p",
        "pool": "b",
    }
