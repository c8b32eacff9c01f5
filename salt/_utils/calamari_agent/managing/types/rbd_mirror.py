"""rbd-mirror, which replicates RBD images from another cluster."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..daemon_type import CephDaemonType

if TYPE_CHECKING:
    from ..site import Site


class RbdMirror(CephDaemonType):
    name = "rbd-mirror"
    program = "rbd-mirror"
    packages = ("rbd-mirror",)
    default_count = 2
    shares_hosts = True

    def entity(self, ident: str) -> str:
        return f"client.rbd-mirror.{ident}"

    def caps(self, site: Site) -> dict[str, str]:
        return {"mon": "profile rbd-mirror", "osd": "profile rbd"}


TYPE = RbdMirror()
