"""ceph-crash, which posts crash dumps to the managers."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..daemon_type import DaemonType

if TYPE_CHECKING:
    from ..site import Site


class Crash(DaemonType):
    name = "crash"
    program = "ceph-crash"
    packages = ("ceph-base", "ceph-common")
    default_count = None

    def entity(self, ident: str) -> str:
        return f"client.crash.{ident}"

    def caps(self, site: Site) -> dict[str, str]:
        return {"mon": "profile crash", "mgr": "profile crash"}

    def command(self, site: Site) -> list[str]:
        return [self.program, "--path", str(site.crashes), "--name", self.entity(site.daemon.id)]

    def environment(self, site: Site) -> dict[str, str]:
        """For the `ceph` programs that it starts."""
        return {"CEPH_ARGS": f"--conf {site.conf} --keyring {site.directory / 'keyring'}"}


TYPE = Crash()
