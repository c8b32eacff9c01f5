"""A minion's channels to the master, without the rest of salt-minion. Only this imports Salt."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import logging
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import salt.channel.client
import salt.config
import salt.crypt
import salt.exceptions
import salt.utils.crypt

from calamari_sim.jobs import Handler

log = logging.getLogger(__name__)

SEND_TIMEOUT = 60
"""A salt-minion's `request_channel_timeout`."""
LOGINS_PER_SECOND = 20
"""Authentication attempts per second, of all hosts together."""
MAX_EVENT_SIZE = 67108864  # as in conf/salt/minion.d/calamari.conf
REAL_LOGIN = {"auth_timeout": 30, "auth_safemode": False, "acceptance_wait_time": 2}
"""A real minion's settings, which apply when a host logs in again."""


class CannotConnect(Exception):
    """The master refuses this minion, or does not answer."""


@dataclass(frozen=True)
class Master:
    address: str
    publish_port: int

    @property
    def uri(self) -> str:
        return f"tcp://{self.address}:{self.publish_port + 1}"


def common_options(master: Master, directory: Path, hosts: int) -> dict[str, Any]:
    """The options shared by all minions.

    They share one key pair, which saves generating 300: the master shows one fingerprint for all.
    """
    retry_after = max(1.0, hosts / LOGINS_PER_SECOND)
    options: dict[str, Any] = salt.config.apply_minion_config(
        overrides={
            "id": "calamari-sim",
            "root_dir": str(directory),
            "pki_dir": str(directory / "pki"),
            "cachedir": str(directory / "cache"),
            "sock_dir": str(directory / "sock"),
            "conf_file": str(directory / "minion"),
            "master": master.address,
            "publish_port": master.publish_port,
            "master_port": master.publish_port + 1,
            "max_event_size": MAX_EVENT_SIZE,
            "acceptance_wait_time": retry_after,
            "acceptance_wait_time_max": retry_after,
            "auth_tries": 1000,
            # The master still handles a request that timed out: retrying doubles the load
            "auth_timeout": 120,
            "rejected_retry": True,
            "recon_default": 500,
            "recon_max": 3000,
            "auth_events": False,
            "zmq_monitor": False,
        },
    )
    options.update(
        __role="minion", master_ip=master.address, master_uri=master.uri, auth_safemode=True
    )
    for name in ("pki", "cache", "sock"):
        (directory / name).mkdir(mode=0o700, parents=True, exist_ok=True)
    return options


def create_key(options: Mapping[str, Any]) -> str:
    """Create the shared key pair unless it exists; returns its SHA-256 fingerprint."""
    pki = Path(options["pki_dir"])
    if not (pki / "minion.pem").exists():
        private, public = salt.crypt.gen_keys(options["keysize"])
        (pki / "minion.pem").touch(mode=0o600)
        (pki / "minion.pem").write_text(private)
        (pki / "minion.pub").write_text(public)
    return str(salt.utils.crypt.pem_finger(str(pki / "minion.pub"), sum_type="sha256"))


def load_key_once() -> None:
    """For this process: Salt would check the shared private key for each host, 0.1 s each time."""
    salt.crypt.PrivateKey.from_str = functools.cache(salt.crypt.PrivateKey.from_str)


class Minion:
    """One minion id. `connect` returns once its key has been accepted."""

    def __init__(self, options: Mapping[str, Any], minion_id: str, handler: Handler) -> None:
        self.id = minion_id
        self.connected = False
        self.cut_off = False
        """Its messages are lost on their way."""
        self.logins = 0
        self.jobs = 0
        self.sent = 0
        self.lost = 0
        """Events that the master did not accept in time."""
        self._options = {**options, "id": minion_id}
        self._handler = handler
        self._jobs: set[asyncio.Task[None]] = set()
        self._publications: Any = None
        self._requests: Any = None
        self._auth: Any = None
        self._sending: set[asyncio.Task[Any]] = set()

    async def connect(self) -> None:
        """Authenticate (until the key is accepted) and listen for jobs. Raises CannotConnect."""
        loop = asyncio.get_running_loop()
        self._requests = salt.channel.client.AsyncReqChannel.factory(self._options, io_loop=loop)
        self._publications = salt.channel.client.AsyncPubChannel.factory(
            self._options, io_loop=loop
        )
        # A real minion notifies its other processes over this bus; we have none.
        self._publications.event = None
        try:
            await self._publications.connect()
        except salt.exceptions.SaltException as error:
            self.close()
            raise CannotConnect(str(error)) from error
        # Salt wakes each subscriber three times a second, which takes half a core for a thousand
        receive = self._publications.transport.recv
        self._publications.transport.recv = lambda timeout=None: receive()
        self._publications.on_recv(self._on_job)
        self.connected = True
        self.logins += 1
        started = f"Minion {self.id} started at {time.asctime()}"
        await self.fire("minion_start", started)
        await self.fire(f"salt/minion/{self.id}/start", started)
        await self._send({"cmd": "_register_resources", "resources": {}, "resource_grains": {}})

    async def disconnect(self) -> None:
        """What a salt-minion does when its watch engine finds the master gone."""
        self.connected = False
        self._options.update(REAL_LOGIN)
        self._auth = self._publications.auth  # Salt reuses it, and the key that it has loaded
        self._auth.opts.update(REAL_LOGIN)
        # A refused event has begun a login, whose future would be cancelled with the event
        while not self._auth.authenticated:
            with contextlib.suppress(salt.exceptions.SaltException):
                await self._auth.authenticate()
        self._auth.invalidate()
        self._publications.on_recv(None)
        self.close()

    async def fire(self, tag: str, data: Mapping[str, Any] | str) -> bool:
        """Send an event to the master's bus; False when the master did not accept it."""
        return await self._send({"cmd": "_minion_event", "pretag": None, "data": data, "tag": tag})

    def close(self) -> None:
        for task in (*self._jobs, *self._sending):
            task.cancel()
        for channel in (self._publications, self._requests):
            if channel is not None:
                channel.close()

    async def _send(self, load: dict[str, Any]) -> bool:
        if self.cut_off or not self.connected:  # a salt-minion drops it too
            return False
        sending = asyncio.create_task(
            self._requests.send({**load, "id": self.id}, timeout=SEND_TIMEOUT, tries=1)
        )
        self._sending.add(sending)
        sending.add_done_callback(self._sending.discard)
        await asyncio.wait([sending])
        if sending.cancelled():
            return False
        try:
            sending.result()
        except (salt.exceptions.SaltException, OSError) as error:
            self.lost += 1
            log.warning("%s: the master did not accept %s: %s", self.id, load["cmd"], error)
            return False
        self.sent += 1
        return True

    async def _on_job(self, payload: Mapping[str, Any]) -> None:
        """A publication of the master, decrypted: for all minions, or for those in `tgt`."""
        job = payload["load"]
        target = job.get("tgt")
        wanted = self.id in target if isinstance(target, list) else target in ("*", self.id)
        if wanted:
            self.jobs += 1
            # The channel reads the next one only when this returns
            task = asyncio.create_task(self._execute(job))
            self._jobs.add(task)
            task.add_done_callback(self._jobs.discard)

    async def _execute(self, job: Mapping[str, Any]) -> None:
        arguments, keywords = _split(job.get("arg") or [])
        answer = await self._handler(job["fun"], arguments, keywords, job["jid"])
        if answer is None:
            return
        await self._send(
            {
                "cmd": "_return",
                "jid": job["jid"],
                "fun": job["fun"],
                "fun_args": job.get("arg") or [],
                "return": answer.value,
                "success": answer.success,
                "retcode": 0 if answer.success else 1,
            }
        )


def _split(given: list[Any]) -> tuple[list[Any], dict[str, Any]]:
    """Salt sends keyword arguments as marked dictionaries among the positional ones."""
    arguments: list[Any] = []
    keywords: dict[str, Any] = {}
    for item in given:
        if isinstance(item, dict) and item.get("__kwarg__"):
            keywords.update((key, value) for key, value in item.items() if key != "__kwarg__")
        else:
            arguments.append(item)
    return arguments, keywords
