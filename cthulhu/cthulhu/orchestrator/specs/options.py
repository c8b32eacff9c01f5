"""Ceph's options, as the `config` of a service spec or a cluster spec gives them."""

from __future__ import annotations

import re
from typing import Any

ON_OR_OFF = ("osd_pool_default_pg_autoscale_mode",)
"""Options whose values are the words `on` and `off`. YAML reads those as true and false, which is
right for all other options: Ceph's switches do not take these words."""


def option_value(name: str, value: Any) -> Any:
    """The value that was meant."""
    if isinstance(value, bool) and re.sub("[ -]", "_", name) in ON_OR_OFF:
        return "on" if value else "off"
    return value
