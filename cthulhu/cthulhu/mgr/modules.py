"""Serves the mgr modules of all clusters."""

from __future__ import annotations

import errno
import hmac
import logging
import time
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import gevent
import msgspec
from gevent.lock import Semaphore

from calamari_agent.protocol import hosts, sealing

from ..base.hooks import Hooks
from ..config import Config
from ..errors import GatewayError, GatewayUnavailable, NotFound
from ..events.eventer import Eventer
from ..orchestrator.calamari import CalamariOrchestrator
from ..orchestrator.engine import Engine
from ..orchestrator.interface import OrchestratorError
from ..orchestrator.snapshot import ModuleState
from ..persistence.orchestrator import DesiredCluster
from ..persistence.store import Store
from ..requests.caller import Caller
from . import map_updates, status
from .calls import Calls
from .listener import Listener
from .tickets import Tickets

if TYPE_CHECKING:
    from .identity import Identity

log = logging.getLogger(__name__)

SOURCE = Path(__file__).resolve().parents[3] / "minion/mgr/calamari"
CALLER = Caller(user="ceph orch", remote="ceph-mgr")
EVERYWHERE = ("0.0.0.0", "::")


class Modules:
    """Nothing listens unless a cluster has the module."""

    def __init__(
        self, config: Config, store: Store, eventer: Eventer, orchestrator: Engine
    ) -> None:
        self.orchestrator = orchestrator
        self.tickets = Tickets()
        self.last_seen: dict[str, tuple[str, bool, float]] = {}
        """By fsid: the last manager to call, whether it had a monitor, and the epoch time."""
        self.why = "Calamari does not listen for managers yet"
        self._config = config
        self._store = store
        self._eventer = eventer
        self._listener: Listener | None = None
        self._place = ("", 0)
        self._opening = Semaphore()
        self._calls: dict[str, Calls] = {}
        self._code = {path.name: path.read_text() for path in SOURCE.glob("*.py")}
        self._digest = hosts.report_digest(self._code)

    def register(self, hooks: Hooks) -> None:
        # It listens beside salt-master, whose address only salt-gateway knows
        for hook in (hooks.on_tick, hooks.on_reconnect):
            hook.append(lambda: gevent.spawn(self.tick))
        self.orchestrator.snapshots.contributed["module"] = self._now
        self.orchestrator.hosts.argument_sources.update(
            code=lambda *_: self._code, link=self._sealed_link
        )

    @cached_property
    def _identity(self) -> Identity:
        from .identity import Identity  # its X.509 code takes 2 MB that most servers do not need

        return Identity(self._config.state_dir / "mgr.pem")

    def tick(self) -> None:
        """Start or stop listening, as the desired state requires."""
        fsids = [each.fsid for each in self.orchestrator.desired.clusters() if _has_module(each)]
        if self._listener is None and fsids and self.listen():
            self.orchestrator.wake(fsids)
        elif self._listener is not None and not fsids:
            listener, self._listener = self._listener, None
            listener.stop(timeout=0)

    def listen(self) -> bool:
        """Whether it is listening; if not, `why` has the reason."""
        with self._opening:
            if self._listener is not None:
                return True
            try:
                self._place = self._config.mgr_bind or self._beside_salt()
                listener = Listener(self._place, self._identity.path, self._admits, self._answer)
                listener.start()
            except (OSError, ValueError, GatewayError, GatewayUnavailable) as error:
                self.why = f"Calamari cannot listen for managers ({error}): see [cthulhu] mgr_bind"
                log.warning("%s", self.why)
                return False
            self._listener = listener
        return True

    def _beside_salt(self) -> tuple[str, int]:
        """Where the hosts reach this server already."""
        master = self.orchestrator.hosts.gateway.call("master")
        return master["interface"], int(master["ret_port"]) + 1

    def link(self, cluster: DesiredCluster) -> dict[str, Any]:
        """The module's connection settings. An empty `host` means the salt-master's address."""
        host, port = self._place
        nonce = cluster.mgr_module["nonce"] if cluster.mgr_module else ""
        if host in EVERYWHERE:
            standby = self._config.standby
            host = self._config.master_address or (standby.virtual_address if standby else "")
        return {
            "host": host,
            "port": port,
            "fingerprint": self._identity.fingerprint,
            "token": self._identity.token(cluster.fsid, nonce),
        }

    def _now(self, cluster: DesiredCluster) -> ModuleState:
        link = hosts.report_digest(self.link(cluster)) if self._listener is not None else ""
        return ModuleState(self._digest, link, self.why)

    def _sealed_link(self, fsid: str, minion_id: str) -> Any:
        report = self.orchestrator.hosts.report(minion_id)
        if report is None or not self.listen():
            return None  # the host refuses, and the step is tried again
        link = msgspec.json.encode(self.link(self.orchestrator.cluster(fsid)))
        return sealing.seal({"link": link.decode()}, report.public_key)

    def _admits(self, fsid: str, token: str) -> bool:
        cluster = self.orchestrator.cluster(fsid)
        return _has_module(cluster) and hmac.compare_digest(
            token.encode(), self.link(cluster)["token"].encode()
        )

    def _answer(self, fsid: str, name: str, given: dict[str, Any]) -> Any:
        engine, url = self.orchestrator, status.web_url(self._config)
        api = CalamariOrchestrator(self, fsid, CALLER)
        calls = self._calls.get(fsid) or self._calls.setdefault(
            fsid, Calls(api, self._store, self._eventer)
        )
        if name.startswith("orch/"):
            return calls.answer(name.removeprefix("orch/"), given)
        if name == "pulse":
            heartbeat = msgspec.convert(given, map_updates.Heartbeat)
            self.last_seen[fsid] = heartbeat.mgr, heartbeat.current, time.time()
            with suppress(NotFound):  # the cluster is forgotten until an agent reports it again
                map_updates.take(engine.cluster_of(fsid), heartbeat)
            return {"url": url, "checks": status.checks(engine, fsid), **calls.progress()}
        if name == "status":
            return status.status(engine, fsid, url, api.available()[1])
        if name == "login":
            return {"url": url, "path": self.tickets.issue(fsid, str(given.get("page", "")))}
        raise OrchestratorError(f"Calamari does not know the call {name}", -errno.ENOENT)


def _has_module(cluster: DesiredCluster) -> bool:
    return cluster.mgr_module is not None and cluster.mgr_module["state"] != "leaving"
