"""Compares the names of hosts."""

from __future__ import annotations


def is_same_host(first: str, second: str) -> bool:
    """Return whether two names mean one host. Daemons name it with or without its domain."""
    first = first.lower()
    second = second.lower()
    return first in (second, second.partition(".")[0]) or first.partition(".")[0] == second
