"""Rates from totals that the mgr sums from reports, and which may shrink temporarily.

While a mgr starts or PGs peer, reports are missing and the totals are too small. A rate from there
back to the full total would be a false spike.
"""

from __future__ import annotations

import contextlib
import json
from dataclasses import dataclass
from pathlib import Path

# After this many samples below its previous value, a total counts as reset
RESET_AFTER = 5

BOOT = Path("/proc/sys/kernel/random/boot_id")


@dataclass
class _Base:
    value: float
    at: float
    below: int = 0


class Totals:
    """The last full value of each total. Times are monotonic seconds.

    They are saved in `keep`, so that a restart leaves no gap (the monotonic clock continues), and
    stay usable for `longest_gap` seconds.
    """

    def __init__(
        self, least_time: float, keep: Path | None = None, longest_gap: float = 300, now: float = 0
    ) -> None:
        self._least_time = least_time
        self._keep = keep
        self._bases: dict[str, _Base] = {}
        if keep is not None:
            # A corrupt file, or one from before a reboot, is ignored
            with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
                kept = json.loads(keep.read_text())
                if kept["boot"] == BOOT.read_text():
                    for name, (value, at) in kept["totals"].items():
                        if now - longest_gap < at <= now:
                            self._bases[name] = _Base(value, at)

    def save(self) -> None:
        """Raises OSError."""
        if self._keep is None:
            return
        totals = {name: [base.value, base.at] for name, base in self._bases.items()}
        part = self._keep.with_suffix(".part")
        part.write_text(json.dumps({"boot": BOOT.read_text(), "totals": totals}))
        part.replace(self._keep)

    def rate(self, name: str, value: float, at: float) -> float | None:
        """The mean growth per second since the last full value; None: unknown this time."""
        base = self._bases.get(name)
        if base is None:
            self._bases[name] = _Base(value, at)
            return None
        if value < base.value:
            base.below += 1
            if base.below >= RESET_AFTER:
                self._bases[name] = _Base(value, at)
            return None
        elapsed = at - base.at
        if elapsed < self._least_time:
            return None
        self._bases[name] = _Base(value, at)
        return (value - base.value) / elapsed

    def forget_all_but(self, names: set[str]) -> None:
        for name in self._bases.keys() - names:
            del self._bases[name]
