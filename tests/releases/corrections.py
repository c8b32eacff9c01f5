"""What a release promised by mistake: the line that a test prints for it, and why it is no promise.

Only results that were wrong stand here. What is merely old stays as it is.
"""

from __future__ import annotations

import re

CAPTION = re.compile(
    r"""(cluster/\{fsid\}/metrics(/top)?): ((graphs|measures)\[[^ ]+\]\.)?(title|help) is ['"][^'"]"""
)
"""The caption of a built-in graph or measure may be reworded, but not emptied: programs use ids."""

_NOT_STACKED = "Reads and writes are no parts of one whole: the upper line showed their sum."

CORRECTIONS: dict[str, str] = {
    f"cluster/{{fsid}}/metrics: graphs[{graph}].kind is 'line' and was 'stacked'": _NOT_STACKED
    for graph in (
        *("cluster_client_ops", "cluster_client_bytes", "pool_ops", "pool_bytes"),
        *("osd_ops", "osd_bytes"),
    )
}
