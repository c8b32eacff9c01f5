"""The first page of every list, timed on a new and an old server in turns."""

from __future__ import annotations

import re
import statistics
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from .client import Api

PAGE = 200
"""The web UI's."""
SAMPLES, MORE_SAMPLES = 9, 42
DOUBTFUL = 1.4
"""A ratio from which more samples are taken, because a busy machine can cause it."""
FLEET = "fleet"
FILTERED = (
    "event?severity=WARNING",
    "event?severity=ERROR",
    "event?severity=CRITICAL",
    "event?fsid={fsid}",
    "event?label=site%3Dnorth",
    "cluster/{fsid}/event?since={yesterday}",
    "cluster/{fsid}/event?severity=WARNING",
    "cluster/{fsid}/event?severity=ERROR",
    "cluster/{fsid}/event?service_type=osd&service_id=3",
    "cluster/{fsid}/event?severity__in=CRITICAL,ERROR,WARNING,RECOVERY&since={yesterday}",
    "request?state=submitted",
    "request?phase=failed",
    "request?label=site%3Dnorth",
    "cluster/{fsid}/request?state=submitted",
    "cluster/{fsid}/request?phase=failed",
    "cluster/{fsid}/request?phase__in=new,submitted,verifying,unknown,failed&sort=-phase",
    "cluster/{fsid}/health_history?code=OSD_DOWN",
    "cluster/{fsid}/health_history?severity=HEALTH_ERR",
    "cluster/{fsid}/health_history?to=null",
    "audit?status=4xx",
    "audit?user=ada",
    "audit?since={yesterday}",
)
"""The filters of the web UI and of the command line."""
SEARCHES = (
    "cluster/{fsid}/event?message__contains=went",
    "cluster/{fsid}/request?headline__contains=stopping",
    "audit?path__contains=pool",
)
"""No index can count the rows that contain a text."""
WHOLE = (
    FLEET,
    "cluster/{fsid}/event_count",
    "cluster/{fsid}/incident?ended_at=null&fields=id,ended_at,conclusion",
    "fleet_incident",
    "cluster/{fsid}/osd?at={an_hour_ago}",
)
"""The web UI reads these without pages."""
_PARENTS = {
    "server/{parent}": "server/{fqdn}",
    "/pool/{parent}": "/pool/1",
    "/osd/{parent}": "/osd/0",
}
_REQUIRED = {"cluster/{fsid}/difference": "?since={an_hour_ago}"}


@dataclass(frozen=True)
class Comparison:
    """The medians in milliseconds."""

    rows: int | None
    new: float
    old: float

    @property
    def ratio(self) -> float:
        return self.old / self.new

    def row(self) -> dict[str, Any]:
        figures = {"new": self.new, "old": self.old, "ratio": self.ratio}
        return {"rows": self.rows} | {name: round(it, 2) for name, it in figures.items()}


def lists_of(api: Api) -> Iterator[str]:
    """Yield each path of the OpenAPI schema that has pages."""
    for path, item in sorted(api.get("schema")["paths"].items()):
        names = {each.get("name") for each in item.get("get", {}).get("parameters", ())}
        if "limit" in names or "page_size" in names:
            short = path.removeprefix("/api/v2/")
            for listed, named in _PARENTS.items():
                short = short.replace(listed, named)
            yield short + _REQUIRED.get(short, "")


def compare(new: Api, old: Api, path: str, values: Mapping[str, str]) -> Comparison | str:
    """Time a path on both servers, or say why that is not possible.

    Both return as many rows as the new server has, up to a page, so that they do the same work.
    """
    if missing := set(re.findall(r"{(\w+)}", path)) - set(values):
        return f"needs {missing.pop()}"
    url, rows = path.format(**values), None
    if path not in WHOLE:
        url += "&limit=" if "?" in url else "?limit="
        reply = new.call("GET", f"{url}{PAGE}")
        if reply.status != 200:
            return f"answers {reply.status}"
        page = reply.json()
        # A list that is no page, such as a log, has its rows under another name
        rows = len(page.get("results", ()) if isinstance(page, dict) else page)
        url += str(rows or PAGE)
    try:
        samples = _in_turns(new, old, url, 1 + SAMPLES)[1:]
        if _medians(rows, samples).ratio > DOUBTFUL:
            samples += _in_turns(new, old, url, MORE_SAMPLES)
    except RuntimeError as error:
        return f"failed: {error}"
    return _medians(rows, samples)


def _in_turns(new: Api, old: Api, url: str, count: int) -> list[tuple[float, float]]:
    return [(new.time_of(url)[0], old.time_of(url)[0]) for _ in range(count)]


def _medians(rows: int | None, samples: list[tuple[float, float]]) -> Comparison:
    new, old = (1000 * statistics.median(each) for each in zip(*samples, strict=True))
    return Comparison(rows, new, old)
