"""Registry: the documents of all declared clusters, in all their versions."""

from __future__ import annotations

import json
import logging
from typing import TYPE_CHECKING, Any
from uuid import uuid4

import gevent
import msgspec
from gevent.lock import RLock

from ..clock import now
from ..errors import CalamariError, Conflict, Invalid, NotFound
from ..events.eventer import Severity
from ..mgr import installing
from ..orchestrator.actions import hosts, upgrades
from ..orchestrator.actions.services import with_secrets
from ..orchestrator.outlook import outlook
from ..orchestrator.specs.files import read_document
from ..orchestrator.specs.making import named
from ..orchestrator.steps import deletion, settings
from ..orchestrator.watched import with_watched
from ..orchestrator.world import World
from ..persistence import orchestrator as table
from ..persistence.orchestrator import Declaration, Policy, WantedCluster
from ..resource import Caller
from . import fitting
from .document import Document, require
from .follower import Follower
from .wishes import APPLIED

if TYPE_CHECKING:
    from ..manager import Manager

log = logging.getLogger(__name__)

KEPT_VERSIONS = 100


class Registry:
    def __init__(self, manager: Manager) -> None:
        self._manager = manager
        self._engine = manager.orchestrator
        self._versions: dict[str, list[Declaration]] = {}
        self._followers: dict[str, Follower] = {}
        self._writing = RLock()
        """Held only while the database is written: no host is waited for."""
        self._engine.before_pass, self._engine.after_pass = self._before_pass, self._after_pass

    def restore(self) -> None:
        for row in self._manager.store.run(table.load, Declaration):
            self._versions.setdefault(row.name, []).append(row)
        for name, rows in self._versions.items():
            try:
                self._followers[name] = Follower(self._manager, rows[-1])
            except CalamariError as error:
                log.error("The document of %s cannot be read: %s", name, error)
        self.name_clusters()

    def all(self) -> list[Follower]:
        return [self._followers[name] for name in sorted(self._followers)]

    def get(self, name: str) -> Follower:
        """Raises NotFound."""
        if name not in self._followers:
            raise NotFound.of("cluster_spec", name)
        return self._followers[name]

    def versions(self, name: str) -> list[Declaration]:
        """The oldest first."""
        return self._versions.get(name, [])

    def fsids(self) -> dict[str, str]:
        return {name: rows[-1].fsid for name, rows in self._versions.items()}

    def name_clusters(self) -> None:
        """Each is called as its document is; one without a document as its hosts call it."""
        names = {fsid: name for name, fsid in self.fsids().items()}
        for cluster in self._manager.clusters():
            cluster.view.name = names.get(cluster.fsid, cluster.view.conf_name)

    def draft(self, name: str, given: Any, caller: Caller) -> Follower:
        """The next version with its plan; nothing is written down. Raises Invalid, Conflict."""
        try:
            return self._draft(name, given, caller)
        except Invalid as error:  # a document is typed as a whole: the words have to say where
            error.detail = f"{error.field}: {error.detail}" if error.field else error.detail
            raise

    def _draft(self, name: str, given: Any, caller: Caller) -> Follower:
        former = next(reversed(self.versions(name)), None)
        data = {"name": name, **named(read_document(given) if isinstance(given, str) else given)}
        data = with_secrets(data, json.loads(former.document)) if former else data
        top = Document(data).cluster
        require(top.name == name, "name", f"This is the document of {top.name}", f"Call it {name}")
        fsid = former.fsid if former else top.fsid or str(uuid4())
        require(top.fsid in (None, fsid), "fsid", f"{name} is the cluster {fsid}", "Keep that")
        if (
            former
            and name in self._followers
            and top.external != self.get(name).document.cluster.external
        ):
            raise Conflict(f"Release {name} first", field="external")
        is_known = any(cluster.fsid == fsid for cluster in self._manager.clusters())
        require(
            former or is_known or top.external or not top.fsid,
            "fsid",
            "No host reports this cluster",
            "Leave it out to make a new one",
        )
        row = Declaration(
            name,
            former.version + 1 if former else 1,
            fsid,
            json.dumps(data, default=str),
            [],
            now(),
            caller.user,
        )
        require(
            "\\u0000" not in row.document, "document", "It has the character NUL", "Take it out"
        )
        self._check_free(row)
        follower = Follower(self._manager, row)
        if not top.external:
            world = (
                self._engine.look(fsid)
                if former or is_known
                else World(fsid, name, WantedCluster(fsid), {})
            )
            row.plan = msgspec.to_builtins(outlook(self._fitted(world, follower, caller)))
        return follower

    def _check_free(self, row: Declaration) -> None:
        for name, fsid in self.fsids().items():
            if fsid == row.fsid and name != row.name:
                raise Conflict(f"This cluster is declared as {name} already", field="fsid")
        if deletion.DELETING in self._engine.cluster(row.fsid).noted:
            raise Conflict(f"{row.name} is being deleted")
        if any(each.version >= row.version for each in self.versions(row.name)):
            raise Conflict(f"{row.name} was changed meanwhile: look at it again")

    def _fitted(self, world: World, follower: Follower, caller: Caller) -> World:
        manager, document = self._manager, follower.document
        seen = with_watched(world, manager.servers)
        for at, spec in enumerate(document.hosts):
            if spec.hostname not in seen.hosts:
                try:
                    host = hosts.newcomer(manager, spec.hostname, caller)
                except CalamariError as error:
                    error.field = f"hosts[{at}]"
                    raise
                require(
                    host.name == spec.hostname,
                    f"hosts[{at}]",
                    "Ceph knows hosts by their short names",
                    f"Write {host.name}",
                )
        then = follower.wished(world)
        others = {it.row.name: it.document for it in self.all() if it.row.name != follower.row.name}
        fitting.check(seen, then, document, others)
        if then.cluster.upgrade and then.cluster.upgrade != world.cluster.upgrade:
            upgrades.checked(manager, then, then.cluster.upgrade, "ceph_version")
        if world.mons and then.cluster.mgr_module != world.cluster.mgr_module:
            installing.check(manager, then, replace=False)
        return then

    def declare(self, follower: Follower) -> bool:
        """Whether anything has changed: the same document again does only where the cluster has drifted."""
        row, store = follower.row, self._manager.store
        with self._writing:
            self._check_free(row)
            former = self._followers.get(row.name)
            if former and json.loads(former.row.document) == json.loads(row.document):
                return former.write_again()
            self._engine.save_cluster(self._engine.cluster(row.fsid))
            store.run(table.save, row)
            versions = self._versions.setdefault(row.name, [])
            versions.append(row)
            self._followers[row.name] = follower
            self.name_clusters()
            if len(versions) > KEPT_VERSIONS:
                store.later(table.drop, versions.pop(0))
            follower.write()
        self._tell(row, f"{row.changed_by} has declared version {row.version} of {row.name}")
        return True

    def release(self, fsid: str) -> None:
        """Forget the cluster's document, if it has one. All stays as it is, options too."""
        with self._writing:
            for name in [name for name, each in self.fsids().items() if each == fsid]:
                self._followers.pop(name, None)
                for row in self._versions.pop(name):
                    self._manager.store.run(table.drop, row)
                cluster = self._engine.cluster(fsid)
                for who, options in cluster.policy.get("config", {}).items():
                    for option in options:
                        cluster.note(f"{settings.KEY}{who} {option}", None)
                cluster.note(APPLIED, None)
                cluster.policy = Policy()
                self._engine.save_cluster(cluster)
                self._engine.tell(fsid)
            self.name_clusters()

    def _of(self, fsid: str) -> Follower | None:
        return next((each for each in self._followers.values() if each.row.fsid == fsid), None)

    def _before_pass(self, fsid: str) -> None:
        with self._writing:
            if follower := self._of(fsid):
                follower.write()

    def _after_pass(self, fsid: str) -> None:
        follower = self._of(fsid)
        if follower is None and deletion.DELETING not in self._engine.cluster(fsid).noted:
            return
        world = self._engine.look(fsid)
        if deletion.is_due(world) and deletion.is_done(world):
            gevent.spawn(self._end, world).join()  # which ends this greenlet
        elif follower is not None:
            follower.standing(world)

    def _end(self, world: World) -> None:
        try:
            self._manager.forget_cluster(world.fsid)
        except NotFound:  # it was never born
            self.release(world.fsid)
            self._engine.forget_cluster(world.fsid)
        self._manager.eventer.emit(Severity.INFO, f"The cluster {world.name} is deleted")

    def _tell(self, row: Declaration, words: str) -> None:
        self._manager.eventer.emit(Severity.INFO, words, fsid=row.fsid)
        self._engine.tell(row.fsid)
