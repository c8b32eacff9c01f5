"""What a release promised, and a later one has withdrawn for its users' safety.

Each pattern matches the lines that the tests print for it. The changelog has its upgrade step.
"""

from __future__ import annotations

import re

_FORCED = (
    "cache_tier|cephx_user|movement|pool|rbd_image|rbd_namespace|rbd_snapshot|s3_user|snapshot"
    "|subvolume_group|give_up|start_upgrade"
)
WITHDRAWN = {
    "`force` overrode every risk. `accept_risks` names each.": (
        rf".*/({_FORCED})\b.*: body(\[\])?\.force is gone",
        r".*/movement_plan: 200\.can_force is gone",
        r"calamari(-ctl)?( --devmode)? (cephx|cluster give-up|daemon start|movement|pool|rbd|s3|subvolume group"
        r"|upgrade start) .* there is no option --(no-)?force\. .*",
    ),
    "Risks that only warned, and wider access, are now refused.": (
        r".*: 202(\.results\[\])?\.warnings is gone",
        r".*/(host|service|service_file|crush_map)\b.*: \S+\.warnings is gone",
        r"(cluster/\{fsid\}/)?(host|service): \[\S+\]\.warnings is gone; it was \[\]",
        r"POST /api/v2/preview/commands: 200\.opens is gone",
        r"calamari_client\.Client\.send\(.*, strict=\.\.\.\) is now .*",
        r"cthulhu\.requests\.plan\.Plan(\(.*\bopens=\.\.\..*\) is now .*|\.(opens|advisory_risks) is gone)",
    ),
    "Owned volumes are always protected.": (
        r".*\.protects_owned is gone(; it was \w+)?",
        r".* there is no (command '(un)?protect'|option --(no-)?protects-owned)\. See --help",
    ),
    "An NFS export was open to everybody by default.": (
        r"POST \S+/nfs_export: body needs clients",
        r".* nfs create: error: the following arguments are required: --clients",
        r"cluster_spec: \[stored\]\.text is .name: stored.* and was .name: stored.*",
    ),
    "The server always refused these names, and now they are refused before they are sent.": (
        r"POST \S+/cephx_user: body\.name has to be within 1 and 255",
        r".* rbd copy: error: argument SOURCE: `7` is not an image: .*",
    ),
}
_ANY = re.compile("|".join(f"(?:{it})" for patterns in WITHDRAWN.values() for it in patterns))


def is_withdrawn(line: str) -> bool:
    return _ANY.fullmatch(line) is not None
