"""Frees each row in the way that it offers, and sees by how much `ceph df` falls.

It sends the row's `fix`, else those of its `largest` objects, else it does to these objects what the
`step` says. All of that goes through Calamari, except for plain directories and foreign objects.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from tests.fixtures.stack import Calamari

from .judging import SLACK, Pools, by_pool, measure, mib, steady_look
from .lab import MIB, NotSetUp
from .planting import POOLS, Mix

ORDER = ("garbage", "uploads", "old_versions", "trash", "snapshots", "unexplained")
ORDER += ("rbd", "cephfs", "s3")
"""The garbage comes first, because what S3 deletes later passes through it."""
FALL = 0.1
PATIENCE = 45
"""Seconds for Ceph to trim snapshots and purge files."""
Row = dict[str, Any]


class Refused(Exception):
    """Calamari has refused a call, or its request has failed."""


@dataclass
class Freed:
    pool: str
    kind: str
    accuracy: str
    said: int
    """The row's bytes, without the objects of which it says that they cannot be freed yet"""
    way: str = ""
    """`fix`, `largest` or `step`; empty if the row offers none"""
    fell: int = 0
    fault: str = ""


def free_all(mix: Mix, calamari: Calamari, measured: Pools) -> Iterator[Freed]:
    """Free one kind after the other. `measured` is what was said after a measurement."""
    lab, operator, at_first = mix.lab, Operator(mix, calamari), mix.lab.df()
    for kind in ORDER:
        pools = _look_again(operator, kind, measured)
        rows, before, results = _rows(pools, kind), lab.df(), []
        for pool, row in _rows(measured, kind).items():
            if pool not in rows and mix.truth(pool, at_first[pool]["stored"])[kind] >= MIB:
                yield Freed(pool, kind, "no row", row["bytes"], fault=f"{kind} of {pool} is gone")
        for pool, row in rows.items():
            held = sum(it["bytes"] or 0 for it in row["largest"] if _is_held(it))
            results.append(freed := Freed(pool, kind, row["accuracy"], row["bytes"] - held))
            try:
                freed.way = operator.free(pool, row)
            except Refused as refusal:
                freed.way, freed.fault = "a refused call", f"{kind} of {pool}: {refusal}"
        if results:
            operator.finish(kind)
        after = _after_the_fall(mix, before, results)
        for it in results:
            it.fell = before[it.pool]["stored"] - after[it.pool]["stored"]
            if not it.way:
                it.fault = f"{kind} of {it.pool} offers no way to free it"
            elif not it.fault and abs(it.fell - it.said) > max(FALL * it.said, SLACK):
                amounts = f"was {it.accuracy} {mib(it.said)}, and fell by {mib(it.fell)}"
                it.fault = f"{kind} of {it.pool} {amounts}"
        yield from results


def _look_again(operator: Operator, kind: str, measured: Pools) -> Pools:
    """Measure a pool again if its row has lost the accuracy that the measurement gave it."""
    calamari, lab = operator.calamari, operator.lab
    pools = by_pool(steady_look(calamari, lab))
    now = {pool: row["accuracy"] for pool, row in _rows(pools, kind).items()}
    outdated = tuple(
        pool
        for pool, row in _rows(measured, kind).items()
        if now.get(pool) not in ("exact", row["accuracy"])
    )
    if not outdated:
        return pools
    measure(calamari, lab, outdated)
    return by_pool(steady_look(calamari, lab))


def _rows(pools: Pools, kind: str) -> dict[str, Row]:
    rows = ((pool, row) for pool in POOLS for row in pools[pool]["breakdown"])
    return {pool: row for pool, row in rows if row["kind"] == kind and row["bytes"] >= MIB}


def _is_held(large: Row) -> bool:
    return large["resource"] == "rbd_trash" and bool(large["message"]) and not large["fix"]


def _after_the_fall(mix: Mix, before: dict, results: list[Freed]) -> dict:
    """Wait for the work in Ceph's background. What was planted only says how long to wait."""
    if not results:
        return before
    lowest = {}
    for it in results:
        planted = mix.rises[it.pool][it.kind]
        due = min(it.said, planted) if it.way and not it.fault else 0
        lowest[it.pool] = before[it.pool]["stored"] - (1 - FALL) * due

    def has_fallen() -> bool:
        stats = mix.lab.df()
        return all(stats[pool]["stored"] <= stored + SLACK for pool, stored in lowest.items())

    with suppress(NotSetUp):
        mix.lab.until(has_fallen, "the fall", PATIENCE)
    return mix.lab.settled()


class Operator:
    """Knows of the mix only how to reach a plain directory through a client."""

    def __init__(self, mix: Mix, calamari: Calamari) -> None:
        self.lab, self.calamari, self._directories = mix.lab, calamari, mix.directories
        self._sent: list[Row | str] = []
        self._images: list[str] = []

    def free(self, pool: str, row: Row) -> str:
        """Return the way that was taken. Refused."""
        if row["fix"]:
            self._fix(row["fix"])
            return "fix"
        ways = set()
        for large in row["largest"]:
            if large["fix"]:
                self._fix(large["fix"])
                ways.add("largest")
            elif row["step"]:
                self._follow_step(pool, row["kind"], large)
                ways.add("step")
        return " and ".join(sorted(ways))

    def finish(self, kind: str) -> None:
        """Do what remains once all rows of the kind have had their turn."""
        if kind == "old_versions":  # a day of the lifecycle rules takes a second
            self.lab.gateway.admin("lc", "process", "--rgw-lc-debug-interval=1")
        if kind in ("uploads", "old_versions", "s3"):
            self._call("POST", "garbage_collection", {"include_all": True})
        # A parent can go only after its clone, which may be in another pool's row
        for image in sorted(self._images, key=lambda it: not it.endswith("/clone")):
            self._delete_snapshots("rbd_snapshot", "image", image)
            self._call("POST", f"rbd_image/{image}/command/remove", {"skip_trash": True})
        self._images.clear()

    def _follow_step(self, pool: str, kind: str, large: Row) -> None:
        resource, identifier = large["resource"], large["id"]
        if (kind, resource) == ("uploads", "bucket"):  # the `fix` spares those of the last day
            self._fix(_post(f"bucket/{identifier}/command/abort_uploads", {"older_than": 0}))
        elif (kind, resource) == ("snapshots", "rbd_image"):
            self._delete_snapshots("rbd_snapshot", "image", identifier)
        elif (kind, resource) == ("snapshots", "subvolume"):
            self._delete_snapshots("subvolume_snapshot", "subvolume", identifier)
        elif (kind, resource) == ("rbd", "rbd_image"):
            self._images.append(identifier)
        elif (kind, resource) in (("cephfs", "subvolume"), ("s3", "bucket")):
            self._remove(f"{resource}/{identifier}")
        elif resource == "fs_directory":
            for directory in (it for it in self._directories if it.path == large["name"]):
                directory.remove_snapshots() if kind == "snapshots" else directory.empty()
        elif resource == "prefix" and large["name"].endswith("*"):
            self.lab.remove_objects(pool, large["name"].removesuffix("*"))

    def _remove(self, path: str) -> None:
        if path not in self._sent:  # a bucket may be in the rows of two pools
            self._sent.append(path)
            confirm = self._call("GET", f"{path}/deletion", None).json()["confirm"]
            self._call("POST", f"{path}/command/remove", {"confirm": confirm} if confirm else {})

    def _delete_snapshots(self, resource: str, parent: str, identifier: str) -> None:
        path = self.calamari.cluster_path(f"{resource}?{parent}={quote(identifier, safe='')}")
        for snapshot in self.calamari.admin.rows(path):
            if snapshot.get("kind", "user") == "user":
                self._call("DELETE", f"{resource}/{snapshot['id']}", None)

    def _fix(self, fix: Row) -> None:
        """The rows of several pools may offer the same call."""
        if fix not in self._sent:
            self._sent.append(fix)
            body = fix["body"]
            if "lifecycle" in (body or ()):
                body = body | {"accept_risks": ["data_lost"]}
            self._call(fix["method"], fix["path"].lstrip("/"), body)

    def _call(self, method: str, path: str, body: Any) -> Any:
        deadline = time.monotonic() + 60
        while True:
            reply = self.calamari.admin.request(method, self.calamari.cluster_path(path), body)
            if reply.status_code not in (503, 504) or time.monotonic() > deadline:
                break
            time.sleep(2)
        if reply.status_code >= 400:
            raise Refused(f"{method} {path} is answered with {reply.text}")
        if reply.status_code == 202:
            request = self.calamari.wait_for_request(reply.json()["request_id"], 240)
            if request["error"]:
                raise Refused(f"{method} {path} has failed: {request['error_message']}")
        return reply


def _post(path: str, body: Row) -> Row:
    return {"method": "POST", "path": path, "body": body}
