"""The host side of the example plugin: a Salt module. It belongs in `_modules` of the master's
file_roots (then `saltutil.sync_all`), and its name in the minions' `whitelist_modules`."""

from __future__ import annotations

import os
from typing import Any


def status_check() -> dict[str, Any]:
    """Load averages over 1, 5 and 15 minutes, and the number of processors."""
    return {"load": list(os.getloadavg()), "processors": os.cpu_count() or 1}
