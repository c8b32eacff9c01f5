"""Reboots this host at most once for each boot that the server has seen."""

from __future__ import annotations

from typing import Any

from ..protocol.problems import refusal
from . import durability, tools
from .host import Host
from .inputs import Text
from .standalone.supervisor import boot_mark


def reboot(host: Host, boot_id: Text) -> dict[str, Any]:
    """The shutdown may end this job before it has replied. It is then sent again after the boot."""
    with host.lock("packages"):
        if (present := boot_mark()) is None:
            raise refusal("system_refused", "The boot id cannot be read", "Check the host's /proc")
        if present == boot_id:
            durability.flush(host)
            tools.run("reboot")
    return {"rebooting": present == boot_id}
