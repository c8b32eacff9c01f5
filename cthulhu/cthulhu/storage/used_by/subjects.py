"""What the id of a subject stands for."""

from __future__ import annotations

from ...cluster.dependents import Subject
from ...cluster.osd_map import Pool
from ...errors import NotFound


def pool_of(subject: Subject) -> Pool:
    for pool in subject.view.osd_map.pools:
        if str(pool.id) == subject.id:
            return pool
    raise NotFound.of("pool", subject.id)


def filesystem_of(subject: Subject) -> str:
    """The subject is a file system, a subvolume group or a subvolume."""
    return subject.id.partition("/")[0]


def is_reached_from(subject: Subject, path: str) -> bool:
    """Whether a mount or export of `path` reaches the subject. One above a subvolume does, but one
    above a group does not count, because a group has no data of its own."""
    below = subject.id.partition("/")[2]
    directory = f"/volumes/{below}/" if below else "/"
    is_above = directory.startswith(path.rstrip("/") + "/")
    return f"{path}/".startswith(directory) or (is_above and subject.id.count("/") == 2)
