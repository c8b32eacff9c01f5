"""The OSD caps that listing and changing images need."""

from __future__ import annotations

from .. import cap_fixes
from ..mon_client import MonClient
from ..protocol.problems import Problem, problem

_OBJECTS = (
    *("rbd_directory", "rbd_namespace", "rbd_trash", "rbd_mirroring", "rbd_group_directory"),
    *("rbd_header.", "rbd_object_map.", "journal.", "csi.volume."),
)
TO_LIST = ", ".join(f"allow r object_prefix {prefix}" for prefix in _OBJECTS)
"""No object with these prefixes has data of an image."""
TO_CHANGE = "profile rbd"


def lacking(client: MonClient, cap: str) -> Problem:
    who = client.credentials.client
    code, what = ("no_list_caps", "list") if cap == TO_LIST else ("no_change_caps", "change")
    return problem(
        code,
        f"The key of {who} lacks the OSD caps to {what} images",
        cap_fixes.grant(who, client.conf, {"osd": cap}),
    )
