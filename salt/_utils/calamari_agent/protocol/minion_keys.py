"""The fingerprint of a minion key."""

from __future__ import annotations

import hashlib


def fingerprint_of(public: str) -> str:
    """What `salt-call --local key.finger` shows on the minion: SHA-256 of the PEM's body.

    Salt 3008's own list on the master hashes the whole text, header too, and would never match.
    """
    lines = [line for line in public.replace("\r\n", "\n").splitlines(True) if line.strip()]
    return hashlib.sha256("".join(lines[1:-1]).encode()).digest().hex(":")
