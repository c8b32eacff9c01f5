"""An example of a plugin: finds hosts whose load exceeds their number of processors.

It is run by cthulhu when `[cthulhu] plugin_path` names the directory above this one.
"""

from __future__ import annotations

from typing import Any


class StatusProcessor:
    """`period` is seconds between two checks; the hosts' answers come from `load_average.py`."""

    period = 60

    def run(self, check_data: dict[str, Any]) -> dict[str, Any]:
        """FQDN to what `load_average.status_check` returned there; returns FQDN to a result."""
        return {
            fqdn: {
                "overloaded": answer["load"][1] > answer["processors"],
                "load_per_processor": round(answer["load"][1] / answer["processors"], 2),
            }
            for fqdn, answer in check_data.items()
        }
