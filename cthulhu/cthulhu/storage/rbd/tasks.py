"""The manager's tasks that remove images from the trash. ceph-csi deletes its volumes that way."""

from __future__ import annotations

import logging

import msgspec

from ...cluster import replies
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import CalamariError
from .specs import Spec

log = logging.getLogger(__name__)

COMMAND = "rbd task list"
MAX_AGE = 30.0
"""Seconds. The manager repeats a failed task at most this often."""
TIMEOUT = 5.0
"""Seconds. The list of the trash waits for the reply, and is useful without it."""


class _Refs(msgspec.Struct):
    action: str
    pool_name: str
    pool_namespace: str = ""
    image_id: str = ""


class _Task(msgspec.Struct):
    refs: _Refs
    retry_message: str = ""


def failing(view: ClusterView) -> dict[str, str]:
    """Return the last error of each task that fails to remove an image, by the id of its row in
    `rbd_trash`. It is empty if the manager does not answer. Any key may read this."""
    cache = view.cache("rbd tasks")
    cached: Cached[dict[str, str]] = cache.get(None, lambda: _read_or_nothing(view), MAX_AGE)
    return cached.value


def _read_or_nothing(view: ClusterView) -> dict[str, str]:
    """The empty result is cached too, so that not every reader waits for a silent manager."""
    try:
        return read(view)
    except CalamariError as error:
        log.info("The tasks of RBD in %s are not known: %s", view.name, error)
        return {}


def read(view: ClusterView) -> dict[str, str]:
    """Ask the manager for what `failing` returns. Raises BadReply, and what `view.ask` raises."""
    # By way of a monitor, the manager does not know the caller's caps, and lists no task
    (reply,) = view.ask([(COMMAND, {"__target__": ["mgr"]})], TIMEOUT)
    tasks = replies.read(reply, list[_Task], COMMAND)
    return {
        str(Spec(refs.pool_name, refs.pool_namespace, refs.image_id)): task.retry_message
        for task in tasks
        if (refs := task.refs).action == "trash remove" and task.retry_message
    }
