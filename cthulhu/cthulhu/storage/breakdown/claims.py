"""Fits what the services say about a pool to its stored bytes, and derives each row's accuracy.

A service counts whole objects, or sizes of files that may be sparse, so it mostly knows an upper
bound. The sum narrows these bounds: if they add up to the stored bytes, each of them is exact.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from math import inf

from msgspec.structs import replace

from calamari_api.breakdown import BreakdownRow, LargeObject

EXACT_WITHIN = 0.02
"""An exact row differs from both of its bounds by at most this share."""
SLACK = 64 << 10
"""Bytes of small metadata objects that a bound may miss."""
UNCOUNTED = 0.01
"""If the upper bounds leave this share of a pool open, it holds something that nobody has counted."""


@dataclass(frozen=True)
class Claim:
    """A row before it is fitted. Its `bytes` are the best guess, and its accuracy is ignored."""

    row: BreakdownRow
    low: float = 0
    high: float = inf
    spare: float = 0
    """How much it takes of the bytes that no guess explains."""
    firm: int = 0
    """How much of its guess it keeps, like `low`, if the guesses are too large together."""
    is_mixed: bool = False
    """It may include other kinds, so the sum gives it no lower bound."""

    @classmethod
    def of(cls, row: BreakdownRow) -> Claim:
        """Return the claim with the bounds that the row's own accuracy states."""
        low = row.bytes if row.accuracy in ("exact", "at_least") else 0
        high = row.bytes if row.accuracy in ("exact", "at_most") else inf
        return cls(row, low, high, is_mixed=row.accuracy != "exact")


def fitted(stored: int, claims: Sequence[Claim], rest: Claim) -> list[BreakdownRow]:
    """Return a row for each claim and one for the `rest`. They add up to `stored`."""
    uncounted = stored - sum(claim.high for claim in claims) - rest.high
    if uncounted > 0:
        is_small = uncounted <= UNCOUNTED * stored + SLACK
        rest = Claim(rest.row, rest.low, rest.high + uncounted if is_small else inf)
    all_claims = [*claims, rest]
    amounts = _amounts(stored, all_claims)
    return [
        _row(claim, amount, _accuracy(amount, *_narrowed(stored, claim, all_claims)))
        for claim, amount in zip(all_claims, amounts, strict=True)
    ]


def _amounts(stored: int, claims: Sequence[Claim]) -> list[int]:
    """The last claim gets what is left."""
    guesses = [claim.row.bytes for claim in claims]
    left = stored - sum(guesses)
    if left >= 0:
        taken = _divided(left, [int(min(claim.spare, stored)) for claim in claims])
        amounts = [guess + more for guess, more in zip(guesses, taken, strict=True)]
        amounts[-1] += stored - sum(amounts)
        return amounts
    loose = [max(claim.row.bytes - int(max(claim.low, claim.firm)), 0) for claim in claims]
    given_up = _divided(-left, loose)
    amounts = [guess - less for guess, less in zip(guesses, given_up, strict=True)]
    # Even the lower bounds are too large if they are older than the pool's statistics
    return _divided(stored, amounts)


def _divided(total: int, limits: Sequence[int]) -> list[int]:
    """Divide `total` in proportion to the `limits`, and give none more than its limit."""
    if sum(limits) <= total:
        return list(limits)
    parts, unassigned = [], sum(limits)
    for limit in limits:
        part = total * limit // unassigned if limit else 0
        parts.append(part)
        total -= part
        unassigned -= limit
    return parts


def _narrowed(stored: int, claim: Claim, claims: Sequence[Claim]) -> tuple[float, float]:
    """Return its bounds, given that all claims add up to `stored`."""
    if sum(each.low for each in claims) > stored * (1 + UNCOUNTED) + SLACK:
        return 0, inf  # some are out of date
    others = [each for each in claims if each is not claim]
    low = max(claim.low, stored - sum(each.high for each in others))
    high = min(claim.high, stored - sum(each.low for each in others))
    return claim.low if claim.is_mixed else low, high


def _accuracy(amount: int, low: float, high: float) -> str:
    if max(abs(high - amount), abs(amount - low)) <= EXACT_WITHIN * amount + SLACK:
        return "exact"
    if amount >= high - SLACK:
        return "at_most"
    return "at_least" if amount <= low + SLACK else "estimate"


def _row(claim: Claim, amount: int, accuracy: str) -> BreakdownRow:
    """Which of its objects are sparse is not known, so each keeps its size, up to that of the row."""
    largest = [_at_most(each, amount) for each in claim.row.largest]
    return replace(claim.row, bytes=amount, accuracy=accuracy, largest=largest)


def _at_most(large: LargeObject, size: int) -> LargeObject:
    return large if large.bytes is None else replace(large, bytes=min(large.bytes, size))
