"""The OSD caps that listing and changing images need."""

from __future__ import annotations

import contextlib

from .. import cap_fixes
from ..managing.host import Host
from ..mon_client import MonClient
from ..problems import AgentError, CommandError, Problem, problem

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


def obtain(client: MonClient, cap: str, service: str = "osd") -> bool:
    """On a managed host, add the cap to the agent's key. Whether it was added."""
    who = client.credentials.client
    if not client.settings.manage or not client.conf.fsid:
        return False
    host = Host.of(client.settings)
    with contextlib.suppress(AgentError, CommandError), host.connect(client.conf.fsid) as deployer:
        caps = deployer.json("auth get", entity=who)[0]["caps"]
        held = caps.get(service, "")
        if cap not in held and held not in ("allow rwx", "allow *"):
            caps[service] = ", ".join(filter(None, (held, cap)))
            deployer.bytes(
                "auth caps", entity=who, caps=[it for pair in caps.items() for it in pair]
            )
            return True
    return False
