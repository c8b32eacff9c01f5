"""Hooks: where features attach to the core, which knows none of them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, ParamSpec

P = ParamSpec("P")


class Listeners(list[Callable[P, object]]):
    """Calling the list calls each listener, in the order of registration."""

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> None:
        for listener in self:
            listener(*args, **kwargs)


class Hooks:
    """Only `on_restore`, `on_start`, `on_prune` and `on_forget_cluster` may block. Cluster hooks
    get an fsid."""

    def __init__(self) -> None:
        self.on_restore = Listeners[[]]()
        """Load stored state. Clusters and servers are known; no request runs yet."""
        self.on_start = Listeners[[]]()
        self.on_tick = Listeners[[]]()
        """Every ten seconds."""
        self.on_prune = Listeners[[]]()
        """Delete what has expired: a minute after the start, and then every hour."""
        self.on_reconnect = Listeners[[]]()
        """salt-gateway is connected (again); events may have been missed."""
        self.on_unseen_minions = Listeners[[list[str]]]()
        """After that: the ids of accepted minions that have never reported."""
        self.on_events_stored = Listeners[[]]()
        self.on_cluster_added = Listeners[[str]]()
        self.on_cluster_change = Listeners[[str]]()
        """A map has changed, or contact was lost or regained."""
        self.on_forget_cluster = Listeners[[str]]()
        """Drop what was observed, but nothing that a user has asked for: the cluster may report
        again. Called in reverse order, so that a feature goes before those it depends on."""
        self._subscribers: list[tuple[list[str], Callable[..., object]]] = []

    def subscribe(self, tag: str, listener: Callable[..., object]) -> None:
        """Receive Salt events; `*` matches one part of a tag. The listener gets what `*` matched,
        then the event's data or, for an agent's `ceph/...` events, minion id and payload."""
        self._subscribers.append((tag.split("/"), listener))

    def dispatch(self, tag: str, data: dict[str, Any]) -> None:
        """An event of Salt's bus, as salt-gateway forwards it."""
        parts = tag.split("/")
        if parts[0] == "ceph" and not isinstance(data.get("data"), dict):
            return
        arguments = (str(data.get("id", "")), data["data"]) if parts[0] == "ceph" else (data,)
        for pattern, listener in self._subscribers:
            if len(pattern) != len(parts):
                continue
            pairs = list(zip(pattern, parts, strict=True))
            if all(want in ("*", part) for want, part in pairs):
                listener(*(part for want, part in pairs if want == "*"), *arguments)
