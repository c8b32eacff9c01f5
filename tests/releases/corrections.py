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

_NO_REQUEST = "The schema was wrong: the call changes Calamari's own data, and always answered 204."
CORRECTIONS |= {
    f"DELETE /api/v2/{resource}/{{id}} never answers 202": _NO_REQUEST
    for resource in (
        *("alert_mute", "alert_rule", "cluster", "host", "key", "notification_target", "server"),
        *("cluster/{fsid}/osd_removal", "cluster/{fsid}/service"),
    )
}
CORRECTIONS |= {f"PATCH /api/v2/key/{{id}} never answers {it}": _NO_REQUEST for it in (202, 304)}

_A_REQUEST = "The schema was wrong: the call always answered 202 with the id of a request."
CORRECTIONS |= {
    f"POST /api/v2/cluster/{{fsid}}/{resource}/{{id}}/{command} never answers 200": _A_REQUEST
    for resource, commands in (
        ("daemon", ("reconfigure", "redeploy", "remove", "restart", "start", "stop")),
        ("disk", ("light", "make_osd", "zap")),
    )
    for command in commands
}
