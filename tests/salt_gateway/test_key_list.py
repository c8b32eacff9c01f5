"""The list of keys is read from Salt's files: it agrees with Salt, and is never outdated."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import pytest
import salt.config
import salt.key

from salt_gateway.keys import KeyStore


def pem(body: str) -> str:
    return f"-----BEGIN PUBLIC KEY-----\n{body}\n-----END PUBLIC KEY-----\n"


@pytest.fixture
def opts(short_path: Path) -> dict[str, Any]:
    made: dict[str, Any] = salt.config.apply_master_config({"root_dir": str(short_path)})
    return made


def put(opts: dict[str, Any], name: str, text: str) -> Path:
    path = Path(opts["pki_dir"], name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def test_it_has_the_keys_that_salt_lists_and_each_as_it_is_looked_up(opts: dict[str, Any]) -> None:
    accepted = put(opts, "minions/n1", pem("AAAA"))
    put(opts, "minions_denied/n1", pem("BBBB"))
    put(opts, "minions_pre/nö de", pem("CCCC").replace("\n", "\r\n"))
    put(opts, "minions/twice", pem("DDDD"))
    put(opts, "minions_rejected/twice", pem("EEEE"))
    for no_key in (".key_cache", "back\\slash", "directory/n2"):
        put(opts, f"minions/{no_key}", pem("FFFF"))
    accepted.with_name("link").symlink_to(accepted)
    keys = KeyStore(opts)
    with salt.key.get_key(opts) as store:
        names = sorted(store.cache.list_all("keys"))
    assert names == ["n1", "nö de", "twice"]
    assert keys.list() == [keys.get(name)[0] for name in names]


def test_a_change_of_the_files_shows_at_the_next_call(opts: dict[str, Any]) -> None:
    keys = KeyStore(opts)
    assert keys.list() == []
    path = put(opts, "minions_pre/n1", pem("AAAA"))
    [first], times = keys.list(), path.stat()
    path.write_text(pem("BBBB"))
    os.utime(path, ns=(times.st_atime_ns, times.st_mtime_ns))
    assert keys.list()[0]["fingerprint"] != first["fingerprint"]
    path = path.replace(put(opts, "minions/n1", ""))
    assert keys.list()[0]["status"] == "accepted"
    path.unlink()
    assert keys.list() == []
