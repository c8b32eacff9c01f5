"""Single-use tickets of `ceph calamari login`, valid for two minutes."""

from __future__ import annotations

import re
import secrets
import time

from ..errors import Invalid, NotFound

LIFETIME = 120.0
MAX_OPEN = 100


class Tickets:
    def __init__(self) -> None:
        self._open: dict[str, tuple[float, str, str]] = {}

    def issue(self, fsid: str, page: str) -> str:
        """Returns the path that a browser opens. Raises Invalid."""
        if not re.fullmatch(r"(/?\w[\w.:-]{0,99}+){0,5}/?", page, re.ASCII):
            raise Invalid("Give a page of the cluster, such as osds or osds/3", field="page")
        if len(self._open) >= MAX_OPEN:
            del self._open[next(iter(self._open))]
        ticket = secrets.token_urlsafe(32)
        self._open[ticket] = (
            time.monotonic() + LIFETIME,
            fsid,
            f"/cluster/{fsid}/{page.strip('/')}".rstrip("/"),
        )
        return f"/enter?token={ticket}"

    def redeem(self, ticket: str) -> tuple[str, str]:
        """Returns its cluster and the page that it leads to. Raises NotFound."""
        until, fsid, page = self._open.pop(ticket, (0.0, "", ""))
        if time.monotonic() > until:
            raise NotFound(
                "This link was used or has expired: run `ceph calamari login` for a new one"
            )
        return fsid, page
