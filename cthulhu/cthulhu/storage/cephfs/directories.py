"""Directories with their sizes and quotas, read one at a time."""

from __future__ import annotations

import errno
from typing import Any

import msgspec

from calamari_api.resources.fs_directory import FsDirectoryRow, FsDirectoryUpdate

from ...base.clock import from_epoch, iso
from ...cluster import agent_commands
from ...cluster.command_output import typed
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import CommandRefused, Conflict, Invalid, NotFound
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from ..quotas import risks_of_quota
from . import paths, ranks
from .kinds import FilesystemChange

MAX_AGE = 5.0
TIMEOUT = 30.0
BLOCK = 4096
_ATTRIBUTES = {"quota_bytes": "ceph.quota.max_bytes", "quota_files": "ceph.quota.max_files"}


class Listing(msgspec.Struct):
    directory: FsDirectoryRow
    children: list[FsDirectoryRow]


def ask(view: ClusterView, verb: str, **arguments: Any) -> Any:
    """Run a command of the agent that may mount the file system. Raises MissingCap and NotFound."""
    try:
        return agent_commands.ask(view, f"calamari cephfs {verb}", TIMEOUT, **arguments)
    except CommandRefused as error:
        if error.errno == errno.ENOENT:
            raise NotFound(error.detail) from error
        raise


def recent(view: ClusterView, identifier: str) -> Cached[Listing]:
    """Each file system has a cache, so that one that is down does not hold up the others."""
    name, path = paths.split(identifier)
    system = ranks.named(ranks.mirrored(view), name)

    def fetch() -> Listing:
        ranks.require_serving(system)
        found = ask(view, "browse", filesystem=name, path=path)
        children = sorted(found["children"], key=lambda each: str(each["path"]))
        return Listing(_row(name, found["directory"]), [_row(name, each) for each in children])

    return view.cache(f"directories of {system.id}").get(path, fetch, MAX_AGE)


def _row(filesystem: str, facts: dict[str, Any]) -> FsDirectoryRow:
    more = {
        "id": paths.id_of(filesystem, facts["path"]),
        "filesystem": filesystem,
        "subvolume": paths.subvolume_at(filesystem, facts["path"]),
        # A client can set any time, and rctime never goes back.
        "changed_at": iso(from_epoch(min(max(facts["changed"], 0), 2**32))),
    }
    return typed(facts | more, FsDirectoryRow)


class FsDirectoryRequestFactory(RequestFactory):
    def update(self, identifier: str, change: FsDirectoryUpdate) -> Plan | None:
        name, path = paths.split(identifier)
        wanted = {field: value or 0 for field, value in change.given().items()}
        ranks.require_serving(ranks.named(ranks.mirrored(self.view), name))
        found = ask(self.view, "browse", filesystem=name, path=path, alone=True)
        row = _row(name, found["directory"])
        changes = {field: value for field, value in wanted.items() if value != getattr(row, field)}
        if not changes:
            return None
        if changes.get("quota_bytes", 0) % BLOCK:
            raise Invalid(f"Must be a multiple of {BLOCK} bytes", field="quota_bytes")
        if ".snap" in path.split("/"):
            raise Conflict("A snapshot cannot be changed")
        used = {"quota_bytes": row.used_bytes, "quota_files": row.files + row.subdirectories}
        what = f"directory {row.id}"
        return Plan(
            kind=FilesystemChange.name,
            headline=f"Changing the quotas of {path} in the file system {name}",
            commands=[_setting(row, *each) for each in changes.items()],
            risks=[
                risk
                for field, value in changes.items()
                for risk in risks_of_quota(what, field, getattr(row, field), value, used[field])
            ],
        )


def _setting(row: FsDirectoryRow, field: str, value: int) -> Command:
    filesystem, path = row.filesystem, row.path
    words = ["setfattr", "-n", _ATTRIBUTES[field], "-v", str(value), f"/mnt/{filesystem}{path}"]
    arguments = {"filesystem": filesystem, "path": path, "quotas": {field: value}}
    return "calamari cephfs quota", {**arguments, "inode": row.inode, "__words__": words}
