"""The connection to salt-master: its liveness, its events, and publishing jobs."""

from __future__ import annotations

import asyncio
import contextlib
import logging
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import salt.channel.client
import salt.client
import salt.exceptions
import salt.utils.crypt
import salt.utils.event
import salt.utils.network
import salt.version

from cthulhu.base.watchdog import Watchdog
from cthulhu.config import is_free_tag
from cthulhu.metrics.disk_space import DiskSpace

from . import allowed
from .bus import EventBus
from .errors import Refusal

log = logging.getLogger(__name__)

CHECK_PERIOD = 0.5  # seconds between checks of the master's socket
PUBLISH_LIMIT = 10.0
FIRE_LIMIT = 5.0
PING_LIMIT = 2
ECHO, ECHO_LIMIT = "salt-gateway/echo", 10.0
LINK = "link to salt-master"
UNANSWERED = "salt-master is running, but does not answer requests"
_JID = re.compile(r"^\d{20}$")

OnEvent = Callable[[dict[str, Any]], None]
OnMaster = Callable[[dict[str, Any]], None]


class MasterLink:
    """One salt-master. Everything but `run` must be called from the loop that runs `run`."""

    def __init__(
        self,
        opts: dict[str, Any],
        on_event: OnEvent,
        on_master: OnMaster,
        watchdog: Watchdog,
        functions: frozenset[str] = allowed.FUNCTIONS,
    ) -> None:
        """`functions` are those that may be published."""
        self._opts = opts
        self._on_event = on_event
        self._on_master = on_master
        self._watchdog = watchdog
        self._functions = functions
        self._socket = Path(opts["sock_dir"]) / "master_event_pub.ipc"
        self._identity: tuple[int, int] | None = None
        self._bus: EventBus | None = None
        self._client: Any = None
        self._received = False
        self._closed = False
        self._error: str | None = "not checked yet"

    @property
    def state(self) -> dict[str, Any]:
        """`{"up", "version", "error", "fingerprint", "interface", "publish_port", "ret_port"}`.

        The version is that of our own Salt, which the master shares. The fingerprint is that of
        the master's public key (a minion's `master_finger`), null while there is no key.
        """
        public_key = str(Path(self._opts["pki_dir"]) / "master.pub")
        return {
            "up": self._error is None,
            "version": str(salt.version.__version__),
            "error": self._error,
            "fingerprint": salt.utils.crypt.pem_finger(public_key, sum_type="sha256") or None,
            "interface": self._opts.get("listens_on", self._opts["interface"]),
            "publish_port": self._opts["publish_port"],
            "ret_port": self._opts["ret_port"],
        }

    async def run(self) -> None:
        """Monitor the master: connect to its bus when it starts, report when it stops.

        Ends after `close`. Cancelling it is not enough: Salt ignores that while it closes a channel.
        """
        while True:
            # Whatever the master's state, each wait below ends within 10 s
            self._watchdog.progress(LINK)
            identity, error = await self._probe()
            if self._closed:
                return
            deaf = self._bus is not None and not self._bus.listening
            if error != self._error or identity != self._identity or deaf:
                was_up = self._error is None and self._identity is not None
                if was_up and error is None:
                    # Up again at once, but events were lost in between
                    self._set_error(
                        "salt-master's events could not be read"
                        if deaf
                        else "salt-master was restarted"
                    )
                self._disconnect()
                self._identity = identity
                if error is None:
                    error = self._connect() or await self._check_echo()
                if error != self._error:
                    self._set_error(error)
            await asyncio.sleep(CHECK_PERIOD)

    def close(self) -> None:
        self._closed = True
        self._disconnect()

    async def publish(
        self, minions: list[str], fun: str, arg: list[Any], kwarg: dict[str, Any], jid: str
    ) -> dict[str, Any]:
        """Publish a job under the caller's jid: `{"jid", "minions", "unknown"}`.

        `minions` are those with an accepted key, to which the job was addressed; only their returns
        show that they received it. `unknown` are the other requested ones.
        Raises Refusal: `function_not_allowed`, `invalid`, `no_minion`, `master_down` (nothing was
        published), `timeout` (it may have been).
        """
        if fun not in self._functions:
            raise Refusal("function_not_allowed", f"{fun!r} is not on salt-gateway's allow list")
        if not isinstance(jid, str) or not _JID.match(jid):
            raise Refusal("invalid", f"{jid!r} is not a job id: 20 digits (%Y%m%d%H%M%S%f)")
        if not minions or not all(isinstance(item, str) and item for item in minions):
            raise Refusal("invalid", "minions is a list of at least one minion id")
        try:
            answer = await asyncio.wait_for(
                self._published(minions, fun, [*arg], kwarg, jid), PUBLISH_LIMIT
            )
        except (TimeoutError, salt.exceptions.SaltReqTimeoutError) as error:
            raise Refusal(
                "timeout",
                f"salt-master did not confirm job {jid} within {PUBLISH_LIMIT:g} s; "
                "whether it was published is not known",
            ) from error
        except salt.exceptions.SaltException as error:
            if "timed out" in str(error):
                raise Refusal("timeout", f"Job {jid} was not confirmed: {error}") from error
            raise Refusal("master_down", self._why_not_published(jid, error)) from error
        except (OSError, ConnectionError) as error:
            raise Refusal("timeout", f"Job {jid} was not confirmed: {error}") from error
        reached = sorted(answer.get("minions") or [])
        if not reached:
            raise Refusal(
                "no_minion", f"None of {', '.join(minions)} is a minion whose key is accepted"
            )
        unknown = sorted(set(minions) - set(reached))
        return {"jid": str(answer["jid"]), "minions": reached, "unknown": unknown}

    async def fire(self, tag: str, data: dict[str, Any]) -> None:
        """Send an event to the master's bus, for its reactors.

        Raises Refusal: `invalid` for a tag that Salt or our agents use, `master_down`, `timeout`.
        """
        if not is_free_tag(tag):
            raise Refusal("invalid", f"{tag!r} is not a tag for events of Calamari")
        if self._bus is None:
            raise Refusal("master_down", f"salt-master is down: {self._error}")
        try:
            await asyncio.wait_for(self._bus.fire(tag, data), FIRE_LIMIT)
        except TimeoutError as error:
            raise Refusal("timeout", "salt-master's event bus did not accept the event") from error
        except OSError as error:
            raise Refusal("master_down", f"salt-master's event bus is gone: {error}") from error

    async def ping(self) -> None:
        """Returns when a worker of the master has answered. Raises Refusal: `master_down`."""
        if self._error is not None:
            raise Refusal("master_down", self._error)
        try:
            await self._ping(PUBLISH_LIMIT)
        except (salt.exceptions.SaltException, OSError) as error:
            raise Refusal("master_down", f"{UNANSWERED}: {error}") from error

    def _why_not_published(self, jid: str, error: Exception) -> str:
        """Return the reason for an operator. salt-master stores each job before it publishes it."""
        cache = Path(self._opts["cachedir"])
        with contextlib.suppress(OSError):
            if DiskSpace.of(cache).is_full:
                return (
                    f"The disk of {cache} on Calamari's server is full, so no query and no change "
                    "can begin. Make room on it, and try again"
                )
        # A master that fails answers with a mere sentence, which Salt's client takes for a dict
        if isinstance(error.__context__, AttributeError):
            return f"Job {jid} was not published: salt-master has failed, and its log says why"
        return f"Job {jid} was not published: {error}"

    async def _published(
        self, minions: list[str], fun: str, arg: list[Any], kwarg: dict[str, Any], jid: str
    ) -> dict[str, Any]:
        # Checked here: the link can go down between `publish` and the start of this task
        if self._client is None:
            raise Refusal("master_down", f"salt-master is down: {self._error}")
        for attempt in (1, 2):
            try:
                answer: dict[str, Any] = await self._client.run_job_async(
                    minions,
                    fun,
                    arg=arg,
                    tgt_type="list",
                    jid=jid,
                    kwarg=kwarg or None,
                    listen=False,
                    io_loop=asyncio.get_running_loop(),
                )
                return answer
            except (
                salt.exceptions.AuthenticationError,
                salt.exceptions.AuthorizationError,
            ):
                # A restarted master has a new key for local clients: read it again. It refused,
                # so nothing was published.
                if attempt == 2:
                    raise
                self._client = self._make_client()
        raise AssertionError("unreachable")

    # -- the link ------------------------------------------------------------------------------

    async def _probe(self) -> tuple[tuple[int, int] | None, str | None]:
        """The identity of the master's event socket, or why it is not served."""
        try:
            facts = self._socket.stat()
            identity = facts.st_ino, facts.st_ctime_ns
            if identity == self._identity and self._bus is not None and self._bus.listening:
                return identity, None  # that connection ends with the master
            _reader, writer = await asyncio.wait_for(
                asyncio.open_unix_connection(str(self._socket)), 2.0
            )
            writer.close()
            if self._error is not None:
                await self._ping(PING_LIMIT)
        except FileNotFoundError:
            return None, f"salt-master is not running (no {self._socket})"
        except (OSError, TimeoutError) as error:
            return None, f"salt-master does not answer at {self._socket}: {error}"
        except salt.exceptions.SaltException as error:
            return None, f"{UNANSWERED}: {error}"
        return identity, None

    async def _ping(self, limit: float) -> None:
        """Ping the master's workers, which start after its event socket. Raises SaltException."""
        host = salt.utils.network.ip_bracket(self._opts["interface"])
        channel = salt.channel.client.AsyncReqChannel.factory(
            self._opts,
            io_loop=asyncio.get_running_loop(),
            crypt="clear",
            master_uri=f"tcp://{host}:{self._opts['ret_port']}",
        )
        async with channel:
            await channel.send({"cmd": "ping"}, timeout=limit, tries=1)

    def _connect(self) -> str | None:
        """Create the client and subscribe to the bus. Returns an error message or None."""
        try:
            self._client = self._make_client()
            self._bus = EventBus(self._opts, self._receive)
        except (salt.exceptions.SaltException, OSError) as error:
            self._disconnect()
            return f"salt-master is running, but cannot be used: {error}"
        return None

    async def _check_echo(self) -> str | None:
        """An error message when our own test event does not come back. A Salt 3006 master answers
        all requests, but frames its bus messages differently."""
        self._received = False
        with contextlib.suppress(TimeoutError, Refusal):
            async with asyncio.timeout(ECHO_LIMIT):
                while not self._received:
                    self._watchdog.progress(LINK)
                    await self.fire(ECHO, {})
                    await asyncio.sleep(0.1)
        if self._received:
            return None
        self._disconnect()
        return (
            "salt-master answers, but none of its events arrive. If it is older than 3007, upgrade"
            " it, or remove it and use the one that comes with Calamari"
        )

    def _make_client(self) -> Any:
        return salt.client.LocalClient(
            mopts=self._opts, io_loop=asyncio.get_running_loop(), keep_loop=True
        )

    def _disconnect(self) -> None:
        bus, self._bus = self._bus, None
        client, self._client = self._client, None
        self._identity = None
        if bus is not None:
            bus.close()
        if client is not None:
            client.destroy()

    def _set_error(self, error: str | None) -> None:
        self._error = error
        if error is None:
            log.info("Connected to salt-master at %s", self._socket)
        else:
            log.warning("%s", error)
        self._on_master({"up": error is None, "error": error})

    def _receive(self, raw: bytes) -> None:
        """Only forwarded events are decoded."""
        self._received = True
        tag = raw.partition(b"\n\n")[0].decode("utf-8", "replace")
        if not allowed.forwarded(tag):
            return
        try:
            tag, data = salt.utils.event.SaltEvent.unpack(raw)
        except (salt.exceptions.SaltException, ValueError):
            log.warning("An event %s on Salt's bus could not be decoded", tag)
            return
        self._on_event({"tag": tag, "data": data, "stamp": (data or {}).get("_stamp", "")})
