"""The search for the bootstrap tokens of RBD mirroring."""

from __future__ import annotations

import base64

from tests.fixtures.secret_search import SecretSearch


def add_token(search: SecretSearch, key: str) -> None:
    """Search for the peers' cephx key, and for a token, which is JSON with that key in base64."""
    search.add_key(key, "the peer's key")
    for shift in range(3):
        search.add(base64.b64encode(key[16 + shift : 34 + shift].encode()).decode(), "token")
