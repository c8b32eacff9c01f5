"""The rules of an NFS export, as the agent reads and writes them."""

from __future__ import annotations

from typing import Any

import pytest

from calamari_agent.nfs.module import facts_of
from calamari_agent.protocol.nfs_rules import access_of, with_access

EXPORT = {
    "cluster_id": "share",
    "export_id": 1,
    "pseudo": "/photos",
    "path": "photos",
    "access_type": "none",
    "squash": "no_root_squash",
    "clients": [],
    "fsal": {"name": "RGW", "user_id": "anna", "access_key_id": "A", "secret_access_key": "hidden"},
}


def rule(address: str, access_type: str, squash: str | None = None) -> dict[str, Any]:
    return {"addresses": [address], "access_type": access_type, "squash": squash}


def test_the_secret_of_a_bucket_s_owner_is_dropped() -> None:
    assert "hidden" not in str(facts_of(EXPORT))


@pytest.mark.parametrize("clients", [[], ["10.0.0.0/8", "192.0.2.1"]])
@pytest.mark.parametrize("squash", ["none", "root", "root_id", "all"])
def test_what_is_written_is_read_again(squash: str, clients: list[str]) -> None:
    access = {"read_only": True, "squash": squash, "clients": clients, "custom": False}
    assert access_of(with_access(EXPORT, access)) == access


def test_rules_that_differ_are_shown_as_the_widest_access() -> None:
    rules = [rule("10.0.0.1", "rw"), rule("10.0.0.2", "ro", "All_Squash"), rule("10.0.0.3", "none")]
    widest = {"read_only": False, "squash": "none", "custom": True}
    named = {**EXPORT, "clients": rules}
    assert access_of(named) == {**widest, "clients": ["10.0.0.1", "10.0.0.2"]}
    assert access_of({**named, "access_type": "RO"}) == {**widest, "clients": []}
