"""What a release promised by mistake: the line that a test prints for it, and why it is no promise.

Only results that were wrong stand here. What is merely old stays as it is.
"""

from __future__ import annotations

import re
from pathlib import Path

CAPTION = re.compile(
    r"(cluster/\{fsid\}/metrics(/top)?: (graphs|measures)?\[\S+\]\.(title|help)"
    r"|cluster/\{fsid\}/health_check: \[\w+\]\.(meaning|advice)"
    r"""|daemon_type: \S+\.options\[\w+\]\.help) is ['"][^'"]"""
)
"""Built-in captions and explanations may be reworded, but not emptied: programs use ids and codes."""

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

_OUT_OF_CONTACT = (
    "A daemon whose host does not report is not known to run; `ceph orch` never counted it."
)
CORRECTIONS |= {
    f"cluster/{{fsid}}/service: [{name}].running is 0 and was 1": _OUT_OF_CONTACT
    for name in ("mds.home", "mgr", "mon", "osd.all")
}

_NO_SOCKET = "[Errno 2] No such file or directory"
CORRECTIONS |= dict.fromkeys(
    (
        "cluster_spec: [lab].drift lacks 'The service osd.fast is not in the document'",
        *(
            f"request?page_size=100: results[{request}].status is 'Waiting for salt-gateway:"
            f" salt-gateway is not connected: {_NO_SOCKET}' and was 'Waiting for the salt gateway:"
            f" The salt gateway is not connected: {_NO_SOCKET}'"
            for request in (
                "8d69c521-6a68-4f66-8281-182d95556003",
                "788fdbcb-1e6c-48fb-b65c-f07e673a621f",
            )
        ),
    ),
    "A sentence for people that is computed when it is read, and now uses the glossary's terms.",
)

CORRECTIONS["disk: [n1:loop3].kept_empty is True and was False"] = (
    "The list of all hosts' disks always said false; that of the cluster said true."
)

CORRECTIONS |= {
    f"cluster/{{fsid}}/osd_removal: [{osd}].status is 'The orchestrator is paused' and was ''": (
        "A removal that waited for a paused orchestrator gave no reason."
    )
    for osd in range(4)
}

CORRECTIONS |= dict.fromkeys(
    Path(__file__).with_name("narrowed.txt").read_text().splitlines(),
    "The schema was wrong: cthulhu always refused other values, with the same code and field.",
)

_RECORDED_CLUSTERS = (
    "5e320a80-7c7b-491a-99fc-13bf223b2237",
    "0554cdb1-cdc8-42b3-b936-3a1e106649e8",
    "4b7df6eb-1e70-4591-92fc-ece58c7ffce8",
    "67e971fc-b380-4218-a373-b73c9aab1e90",
    "15616e8c-ec1a-4846-8fca-9fd5445ee88c",
)
CORRECTIONS |= dict.fromkeys(
    (
        "cluster/{fsid}/health: status is 'unknown' and was 'HEALTH_WARN'",
        *(
            f"cluster: [{fsid}].{change}"
            for fsid in _RECORDED_CLUSTERS
            for change in (
                "health is None and was 'HEALTH_WARN'",
                'error is "No agent on a monitor\'s host reports" and was None',
            )
        ),
    ),
    "The health of a cluster without contact is unknown, and `error` says why. The stored one is "
    "in `last_health` and `last_status`.",
)

_IN_CLUSTER = "/api/v2/cluster/{fsid}"
CORRECTIONS |= dict.fromkeys(
    (
        f"GET {_IN_CLUSTER}/capacity: 200.usable_bytes can be null, and was integer",
        f"POST {_IN_CLUSTER}/movement_plan: 200.usable_bytes can be null, and was integer",
        f"POST {_IN_CLUSTER}/movement_plan: 200.usable_bytes_after can be null, and was integer",
    ),
    "An empty cluster was said to have no usable space.",
)
_OF_RECOVERY = {"pgs_cannot_heal": "integer", "is_too_full": "boolean"}
CORRECTIONS |= {
    f"GET {_IN_CLUSTER}/failure_domain{row}.{name} can be null, and was {kind}": (
        "The recovery of a pool that cannot be calculated was made up."
    )
    for row in (": 200[]", ": 200.results[]", "/{id}: 200")
    for name, kind in _OF_RECOVERY.items()
} | {
    f"GET {_IN_CLUSTER}/failure_domain: query.{name} cannot be {kind} any more": (
        "The filter takes the same values, and now also `null`, so the schema calls it a string."
    )
    for name, kind in _OF_RECOVERY.items()
}

CORRECTIONS |= {
    f"{method} /api/v2/{path}: body.{name} has to be within 1 and 100": (
        "It took only an fsid, which has 36 characters, and now takes a name too."
    )
    for method, path, name in (
        ("POST", "auth/token", "clusters[]"),
        ("POST", "cluster_spec/{id}/adopt", "fsid"),
        ("POST", "host", "cluster"),
        ("POST", "notification_target", "clusters[]"),
        ("PATCH", "notification_target/{id}", "clusters[]"),
        ("POST", "role", "clusters[]"),
        ("PATCH", "role/{id}", "clusters[]"),
    )
}

_MON = "allow rw, allow service auth rwx, allow command sessions"
_MON_NOW = (
    f'{_MON}, allow command "config-key get" with key prefix rbd/mirror/, '
    'allow command "config-key set" with key prefix rbd/mirror/'
)
_CREATE = (
    "ceph auth get-or-create client.calamari mon '{}' mgr 'allow rw' mds 'allow *' "
    "osd 'profile rbd, allow rwx tag rgw *=*, allow r pool=.nfs'"
)
CORRECTIONS |= dict.fromkeys(
    (
        f"connection_profile: [storage].caps.mon is {_MON_NOW!r} and was {_MON!r}",
        f"connection_profile: [storage].command is {_CREATE.format(_MON_NOW)!r:.200}"
        f" and was {_CREATE.format(_MON)!r}",
    ),
    "The profile could not peer pools. A key with the former caps still counts as `storage`.",
)

CORRECTIONS |= {
    f"cluster/{{fsid}}/incident/1: suspects[option:osd:{option}].advice is "
    "'Change nothing on this evidence. Look at the timeline and the graphs first.' "
    "and was 'Undo the change, and see whether the trouble ends.'": (
        "On weak evidence, it advised undoing a change that may be healthy."
    )
    for option in ("osd_max_backfills", "osd_max_scrubs")
}

CORRECTIONS |= {
    f"server: [node{number}.calamari.demo].agent.state is 'late' and was 'unknown'": (
        "A silent agent is `unknown` only until cthulhu has listened for half a minute."
    )
    for number in (1, 2, 3)
}
