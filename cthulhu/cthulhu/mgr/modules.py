"""Modules: the managers' modules of all clusters, as cthulhu meets them."""

from __future__ import annotations

import errno
import hmac
import logging
import time
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import msgspec
from gevent.lock import Semaphore

from calamari_agent.managing import digest, sealing

from ..errors import GatewayError, GatewayUnavailable
from ..orchestrator.calamari import CalamariOrchestrator
from ..orchestrator.interface import OrchestratorError
from ..orchestrator.world import ModuleNow
from ..persistence.orchestrator import WantedCluster
from ..resource import Caller
from . import news, standing
from .calls import Calls
from .identity import Identity
from .listener import Listener
from .tickets import Tickets

if TYPE_CHECKING:
    from ..manager import Manager

log = logging.getLogger(__name__)

SOURCE = Path(__file__).resolve().parents[3] / "minion/mgr/calamari"
CALLER = Caller(user="ceph orch", remote="ceph-mgr")
EVERYWHERE = ("0.0.0.0", "::")


class Modules:
    """Nothing listens unless a cluster has the module."""

    def __init__(self, manager: Manager) -> None:
        self.tickets = Tickets()
        self.heard: dict[str, tuple[str, bool, float]] = {}
        """fsid to the manager that called last, whether it had a monitor, and when (epoch seconds)."""
        self.why = "Calamari does not listen for managers yet"
        self._manager = manager
        self._listener: Listener | None = None
        self._place = ("", 0)
        self._opening = Semaphore()
        self._calls: dict[str, Calls] = {}
        self._code = {path.name: path.read_text() for path in SOURCE.glob("*.py")}
        self._digest = digest.of(self._code)
        manager.orchestrator.module_of = self._now
        manager.hosts.enclosure = self._enclosure

    @cached_property
    def _identity(self) -> Identity:
        return Identity(self._manager.config.state_dir / "mgr.pem")

    def tick(self) -> None:
        """Listen, or no longer, as the wishes are."""
        fsids = [each.fsid for each in self._manager.orchestrator.clusters() if _has_module(each)]
        if self._listener is None and fsids and self.listen():
            self._manager.orchestrator.wake(fsids)
        elif self._listener is not None and not fsids:
            listener, self._listener = self._listener, None
            listener.stop(timeout=0)

    def listen(self) -> bool:
        """Whether it does now; `why` says why not."""
        with self._opening:
            if self._listener is not None:
                return True
            try:
                self._place = self._manager.config.mgr_bind or self._beside_salt()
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
        master = self._manager.gateway.call("master")
        return master["interface"], int(master["ret_port"]) + 1

    def link(self, cluster: WantedCluster) -> dict[str, Any]:
        """What its module has to know. Without a `host`, each finds us where it finds salt-master."""
        host, port = self._place
        nonce = cluster.mgr_module["nonce"] if cluster.mgr_module else ""
        return {
            "host": self._manager.config.master_address if host in EVERYWHERE else host,
            "port": port,
            "fingerprint": self._identity.fingerprint,
            "token": self._identity.token(cluster.fsid, nonce),
        }

    def _now(self, cluster: WantedCluster) -> ModuleNow:
        link = digest.of(self.link(cluster)) if self._listener is not None else ""
        return ModuleNow(self._digest, link, self.why)

    def _enclosure(self, name: str, fsid: str, minion_id: str) -> Any:
        if name == "code":
            return self._code
        report = self._manager.hosts.report(minion_id)
        if report is None or not self.listen():
            return None  # the host refuses, and the step is tried again
        link = msgspec.json.encode(self.link(self._manager.orchestrator.cluster(fsid)))
        return sealing.seal({"link": link.decode()}, report.public_key)

    def _admits(self, fsid: str, token: str) -> bool:
        cluster = self._manager.orchestrator.cluster(fsid)
        return _has_module(cluster) and hmac.compare_digest(
            token.encode(), self.link(cluster)["token"].encode()
        )

    def _answer(self, fsid: str, name: str, given: dict[str, Any]) -> Any:
        manager, url = self._manager, standing.web_url(self._manager.config)
        api = CalamariOrchestrator(manager, fsid, CALLER)
        calls = self._calls.get(fsid) or self._calls.setdefault(fsid, Calls(api))
        if name.startswith("orch/"):
            return calls.answer(name.removeprefix("orch/"), given)
        if name == "pulse":
            pulse = msgspec.convert(given, news.Pulse)
            self.heard[fsid] = pulse.mgr, pulse.current, time.time()
            news.take(manager.cluster(fsid), pulse)
            return {"url": url, "checks": standing.checks(manager, fsid), **calls.progress()}
        if name == "status":
            return standing.status(manager, fsid, api.available()[1])
        if name == "login":
            return {"url": url, "path": self.tickets.issue(fsid, str(given.get("page", "")))}
        raise OrchestratorError(f"Calamari does not know the call {name}", -errno.ENOENT)


def _has_module(cluster: WantedCluster) -> bool:
    return cluster.mgr_module is not None and cluster.mgr_module["state"] != "leaving"
