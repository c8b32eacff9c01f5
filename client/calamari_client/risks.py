"""What a refusal advises a caller to accept."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any


def advised(risks: Iterable[tuple[str, Sequence[str]]]) -> list[str]:
    """Return the entries for `accept_risks`, from the `code` and the `accept` of each risk.

    For the outage of certain pools, these are the pools, and for findings the checks. The code would
    accept all others too.
    """
    found: list[str] = []
    for code, entries in risks:
        is_narrow = all(entry.startswith(("pgs_inactive:pool ", "finding:")) for entry in entries)
        found += entries if entries and is_narrow else [code]
    return list(dict.fromkeys(found))


def remaining(
    risks: Iterable[Mapping[str, Any]], accepted: Collection[str]
) -> list[Mapping[str, Any]]:
    """Return the risks of a plan that these entries of `accept_risks` do not accept."""
    given = set(accepted)
    return [it for it in risks if not (it["code"] in given or given.issuperset(it["accept"]))]
