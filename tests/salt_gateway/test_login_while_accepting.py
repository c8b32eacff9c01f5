"""Salt removes a key before it files it as accepted, and a minion may log in between the two.

The key store is Salt's own. The login is stood in for by what it leaves: a key that waits.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import salt.config
import salt.crypt
import salt.key

from salt_gateway.errors import Refusal
from salt_gateway.keys import KeyStore


def new_key() -> str:
    return salt.crypt.gen_keys(2048)[1]


@pytest.fixture
def racing(short_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str, str], KeyStore]:
    def make(waiting: str, logging_in: str) -> KeyStore:
        opts = salt.config.apply_master_config({"root_dir": str(short_path), "user": None})
        accept, logins = salt.key.Key.accept, [logging_in]

        def log_in(store: Any, public: str) -> None:
            store.cache.store("keys", "n1", {"state": "pending", "pub": public})

        def overtaken(store: Any, **which: Any) -> None:
            accept(store, **which)
            if logins:
                log_in(store, logins.pop())

        monkeypatch.setattr(salt.key.Key, "accept", overtaken)
        # No master runs that would hear of it
        monkeypatch.setattr("salt.utils.event.SaltEvent.fire_event", lambda *_: True)
        with salt.key.get_key(opts) as store:
            log_in(store, waiting)
        return KeyStore(opts)

    return make


def test_the_same_key_is_accepted_all_the_same(racing: Callable[[str, str], KeyStore]) -> None:
    key = new_key()
    keys = racing(key, key)
    [before] = keys.get("n1")
    keys.set("n1", "accepted", before["fingerprint"])
    assert keys.get("n1") == [before | {"status": "accepted"}]


def test_another_key_under_that_name_is_not(racing: Callable[[str, str], KeyStore]) -> None:
    keys = racing(new_key(), new_key())
    [before] = keys.get("n1")
    with pytest.raises(Refusal, match="could not be accepted"):
        keys.set("n1", "accepted", before["fingerprint"])
    assert keys.get("n1")[0]["status"] == "pre"
