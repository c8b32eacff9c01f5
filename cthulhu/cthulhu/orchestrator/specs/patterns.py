"""Regular expressions for host names."""

from __future__ import annotations

import re
from re import _parser  # type: ignore[attr-defined]
from typing import Any

from .errors import SpecInvalid

MAX_LENGTH = 1000
USUAL_NAME = 20
"""Characters of a host name."""
MAX_WAYS = USUAL_NAME**4 * 2


def check_regex(pattern: str) -> None:
    """Raises SpecInvalid, also for one that could backtrack for long: nothing else runs in cthulhu
    while it is matched."""
    try:
        is_slow = len(pattern) > MAX_LENGTH or _ways(_parser.parse(pattern)) > MAX_WAYS
        re.compile(pattern)
    except (re.error, OverflowError, RecursionError) as error:
        raise SpecInvalid(
            f"`{pattern[:80]}` is not a regular expression: {error}", field="host_pattern"
        ) from None
    if is_slow:
        raise SpecInvalid(
            f"`{pattern[:80]}` could take too long to match",
            "Use fewer repetitions, and none inside another; or give the hosts a label",
            field="host_pattern",
        )


def _ways(tree: Any) -> int:
    """An estimate of the ways in which a parsed expression can be tried on one name."""
    total = 1
    for operation, given in tree:
        name = str(operation)
        if name.endswith("_REPEAT"):
            least, most, inner = given
            times = range(least, min(most, least + USUAL_NAME - 1) + 1)
            each = _ways(inner)
            total *= sum(each ** min(n, USUAL_NAME) for n in times)
            total *= least + 1 if inner.getwidth()[0] == 0 else 1  # the name does not limit these
        elif name == "BRANCH":
            total *= sum(map(_ways, given[1]))
        elif name in ("SUBPATTERN", "ASSERT", "ASSERT_NOT"):
            total *= _ways(given[-1])
        elif name == "ATOMIC_GROUP":
            total *= _ways(given)
        elif name == "GROUPREF_EXISTS":
            total *= _ways(given[1]) + _ways(given[2] or ())
        total = min(total, MAX_WAYS + 1)
    return total
