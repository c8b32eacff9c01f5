"""Commands to a cluster's monitors: over librados, or over the `ceph` program without it."""

from __future__ import annotations

import base64
import ctypes
import errno
import functools
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from . import cap_fixes, ceph_conf, containers, daemons, manager_dumps
from .containers.bindings import ContainerRados
from .log_forward import LogLine, level_of
from .programs import environment
from .protocol import ceph_json
from .protocol.connections import CLIENT_PYTHON
from .protocol.problems import MONITOR_HOST_REQUIRED, AgentError, CommandError, Problem, problem
from .reply_shapes import decoded_json
from .settings import Settings

if TYPE_CHECKING:
    from typing import Self  # which older Pythons of hosts do not have

try:
    import rados
except ImportError:
    rados = None
HAS_RADOS = rados is not None and not os.environ.get(CLIENT_PYTHON)

# What a command may be sent to besides the monitors; `["osd", 3]`, `["pg", "1.2f"]`, `["mgr"]`.
Target = list[Any]
Reply = tuple[int, bytes, str]


def has_bindings(pid: int | None) -> bool:
    """Whether there is a librados for the cluster of this daemon."""
    return HAS_RADOS or containers.of_process(pid).pid is not None


def lacks_bindings(found: daemons.Found) -> bool:
    pids = [service["pid"] for service in found.services.values()]
    return not all(map(has_bindings, pids or [None]))


def no_binding_problem() -> Problem:
    return problem(
        "no_rados_binding",
        "The minion's Python cannot import rados: commands go through the slower ceph program, "
        "and changes are noticed by heartbeat only",
        "Install python3-rados and run salt-minion with the Python that package is built for "
        "(a virtual environment of /usr/bin/python3 with access to it)",
    )


class MonClient:
    """A connection to the monitors of one cluster; a context manager.

    `command` raises CommandError when Ceph refuses, `raw` returns what came back whatever it is.
    """

    def __init__(self, settings: Settings, conf: ceph_conf.ClusterConf) -> None:
        self.settings = settings
        self.conf = conf
        self.credentials = ceph_conf.credentials(settings, conf)
        self.on_progress: Callable[[int], None] = lambda percent: None
        """For the agent's own commands that take long."""
        self.stays_with_monitor = False
        """Set before `open`, for commands that must not run twice. On a busy host, librados now and
        then takes a keepalive reply that has just arrived for an ancient one, reconnects, and sends
        the pending command again. Without that check, a silent monitor causes a time-out."""

    @functools.cached_property
    def tools(self) -> containers.Tools:
        return tools_of(self.settings, self.conf)

    @property
    def serves_threads(self) -> bool:
        """Whether many threads may send commands at once."""
        return False

    def __enter__(self) -> Self:
        self.open()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def open(self) -> None:
        """Connect. Raises AgentError (`monitors_unreachable`, `authentication_failed`, ...)."""

    def verify(self) -> None:
        """Raises AgentError as `open` does, even where that does not connect yet."""

    def close(self) -> None:
        """Disconnect; harmless when not connected."""

    def raw(
        self, request: Mapping[str, Any], inbuf: bytes = b"", target: Target | None = None
    ) -> Reply:
        """Send one command unchanged. Returns (0 or a negative errno, output, status message)."""
        send = functools.partial(self._send, inbuf=inbuf, target=target)
        if not manager_dumps.is_dump(request):
            return send(request)
        lock = self.settings.state_dir / f"dump-{self.conf.fsid or self.conf.name}.lock"
        return manager_dumps.in_turn(request, send, lock, self.settings.command_timeout)

    def _send(self, request: Mapping[str, Any], inbuf: bytes, target: Target | None) -> Reply:
        raise NotImplementedError

    def first_known(self, *commands: Mapping[str, Any]) -> bytes:
        """The output of the first of these commands that this release of Ceph knows."""
        for command in commands[:-1]:
            try:
                return self.bytes(**command)
            except CommandError as error:
                if error.code != errno.EINVAL:
                    raise
        return self.bytes(**commands[-1])

    def bytes(self, prefix: str, **arguments: Any) -> bytes:
        """The output of a command that succeeded, undecoded, asked for as JSON."""
        code, out, message = self.raw({"prefix": prefix, "format": "json", **arguments})
        if code:
            raise CommandError.from_reply(code, message)
        return ceph_json.repaired(out)

    def json(self, prefix: str, **arguments: Any) -> Any:
        """The decoded output of a command that succeeded."""
        return decoded_json(prefix, self.bytes(prefix, **arguments))


class RadosClient(MonClient):
    """Commands over librados: the host's, or that of a monitor's container where the host has none
    or the key may be too new for it. Every wait is bounded by the configured time-out."""

    def __init__(self, settings: Settings, conf: ceph_conf.ClusterConf, mon_host: str = "") -> None:
        """`mon_host` replaces that of ceph.conf."""
        super().__init__(settings, conf)
        self._mon_host = mon_host
        self._rados: Any = None
        self._log: Any = None

    def open(self) -> None:
        handle: Any = None
        options = connection_options(self)
        if self._mon_host:
            options["mon_host"] = self._mon_host
        if self.stays_with_monitor:
            options["mon_client_ping_timeout"] = "0"
        borrowed = not HAS_RADOS or (self.credentials.key_type() > ceph_conf.AES and self.tools.pid)
        try:
            handle = (functools.partial(ContainerRados, self.tools) if borrowed else rados.Rados)(
                name=self.credentials.client,
                clustername=self.conf.stem,
                conffile=str(self.conf.path),
                conf=options,
            )
            handle.connect(timeout=self.settings.command_timeout)
        except Exception as error:  # rados' own classes differ between its releases
            if handle is not None:
                handle.shutdown()
            raise AgentError(
                connect_problem(self, _errno_of(error), str(error)), _errno_of(error)
            ) from error
        self._rados = handle
        if self.settings.connections and self.conf.fsid not in (None, handle.get_fsid()):
            self.close()
            message = f"The monitors' addresses of {self.conf.fsid} now lead to another cluster"
            raise AgentError(problem("fsid_mismatch", message, "Change the connection's mon_host"))

    @property
    def serves_threads(self) -> bool:
        return not isinstance(self._rados, ContainerRados)

    def close(self) -> None:
        log, handle, self._log, self._rados = self._log, self._rados, None, None
        if handle is not None:
            if log is not None:
                handle.monitor_log2("debug", None, None)  # no callback may come into a dead thread
            handle.shutdown()

    def _send(self, request: Mapping[str, Any], inbuf: bytes, target: Target | None) -> Reply:
        text = json.dumps(dict(request))
        kind = target[0] if target else "mon"
        timeout = self.settings.command_timeout
        if kind == "mon" and target and len(target) > 1:
            answer = self._rados.mon_command(text, inbuf, timeout, str(target[1]))
        elif kind == "mon":
            answer = self._rados.mon_command(text, inbuf, timeout)
        elif kind == "osd" and target:
            answer = self._rados.osd_command(int(target[1]), text, inbuf, timeout)
        elif kind == "pg" and target:
            answer = self._rados.pg_command(str(target[1]), text, inbuf, timeout)
        elif kind == "mgr":
            answer = self._rados.mgr_command(text, inbuf, timeout)
        else:
            return -errno.EINVAL, b"", f"unknown target {target!r}"
        code, out, message = answer
        return code, out or b"", _text(message)

    def follow_log(self, on_line: Callable[[LogLine], None]) -> None:
        """Call `on_line` for each line of the cluster's log.

        It runs in a thread of librados: it must return at once. Level `debug` carries a line
        for each OSD map epoch, each PG report and each command.
        """
        thread = threading.local()

        def receive(
            _arg: Any,
            _line: bytes,
            channel: bytes,
            who: bytes,
            _rank: bytes,
            seconds: int,
            nanoseconds: int,
            seq: int,
            level: bytes,
            message: bytes,
        ) -> None:
            if not hasattr(thread, "kept"):
                # Never released, so that librados' thread keeps its Python thread state: creating
                # and freeing one is most of a line's cost. It leaks one per connection.
                thread.kept = ctypes.pythonapi.PyGILState_Ensure()
            on_line(
                LogLine(
                    # To the microsecond, as the monitors print it.
                    seconds + nanoseconds // 1000 / 1e6,
                    _text(who),
                    _text(channel),
                    level_of(_text(level)),
                    _text(message),
                    seq,
                )
            )

        self._log = receive
        self._rados.monitor_log2("debug", receive, None)


TAKEN = frozenset({"cluster", "host", "id", "key", "name", "period", "status", "user", "version"})
"""Options that the `ceph` program interprets itself."""
_REFUSAL = re.compile(r"Error (E[A-Z]+)")


class ProgramClient(MonClient):
    """Commands over the `ceph` program, for a Python that has no librados bindings."""

    def verify(self) -> None:
        if not shutil.which("ceph", path=environment().get("PATH")):
            raise AgentError(
                problem(
                    "no_ceph_client",
                    "The monitors cannot be asked: this host has no librados for Python, no ceph "
                    "program, and no monitor in a container whose librados could be used",
                    f"{MONITOR_HOST_REQUIRED} If this is one, start its monitor, or install "
                    "python3-rados",
                )
            )
        code, _out, message = self.raw({"prefix": "fsid"})
        if code and not _REFUSAL.search(message):  # a refusal is an answer
            code = errno.ETIMEDOUT if "timed out" in message else -code
            raise AgentError(connect_problem(self, code, message), code)

    def _send(self, request: Mapping[str, Any], inbuf: bytes, target: Target | None) -> Reply:
        seconds = str(self.settings.command_timeout)
        base = ["ceph", *map(str, self.credentials.args(self.conf)), "--connect-timeout", seconds]
        if target and target[0] in ("osd", "mon", "mgr") and len(target) > 1:
            base += ["tell", f"{target[0]}.{target[1]}"]
        elif target and target[0] == "pg":
            base += ["tell", str(target[1])]
        arguments = dict(request)
        args = str(arguments.pop("prefix")).split()
        output_format = arguments.pop("format", None)
        args += self._cli_args(arguments) + (
            ["--format", str(output_format)] if output_format else []
        )
        with tempfile.NamedTemporaryFile(prefix="calamari-") as given:
            if inbuf:
                given.write(inbuf)
                given.flush()
                args += ["-i", given.name]
            try:
                done = subprocess.run(
                    base + args,
                    stdin=subprocess.DEVNULL,
                    capture_output=True,
                    timeout=self.settings.command_timeout + 10,
                    env=environment(),
                    check=False,
                )
            except FileNotFoundError:
                return -errno.ENOENT, b"", "the ceph program is not installed on this host"
            except subprocess.TimeoutExpired:
                return -errno.ETIMEDOUT, b"", f"ceph did not answer within {seconds} s"
        message = done.stderr.decode("utf-8", "replace").strip()
        if not done.returncode:
            return 0, done.stdout, message
        named = _REFUSAL.search(message)
        code = getattr(errno, named[1], 0) if named else 0
        return -(code or done.returncode), done.stdout, message

    @staticmethod
    def _cli_args(arguments: Mapping[str, Any]) -> list[str]:
        """Arguments by name, as far as that works; lists and flags as the CLI has them.

        Lists, names that `ceph` takes for itself, and all that is before these have their places:
        our commands name their arguments in Ceph's order. But a list that follows a flag is named:
        from Ceph 18 on, nothing has a place there in the commands of mgr modules.
        """
        placed, follows_flag = 0, False
        for place, (key, value) in enumerate(arguments.items(), 1):
            follows_flag |= isinstance(value, bool)
            if key in TAKEN or (isinstance(value, list) and not follows_flag):
                placed = place
        args: list[str] = []
        for place, (key, value) in enumerate(arguments.items(), 1):
            if isinstance(value, bool):
                args += ["--" + key.replace("_", "-")] if value else []
            elif isinstance(value, list) and place > placed:
                args += [f"--{key}={','.join(map(str, value))}"] if value else []
            elif isinstance(value, list):
                args += [str(item) for item in value]
            elif str(value).startswith("--yes-i-really"):
                args += [] if value in args else [value]  # it may have come as a flag, too
            elif place > placed:
                args.append(f"--{key}={value}")
            elif isinstance(value, str) and value.startswith("-"):
                raise CommandError(errno.EINVAL, f"{key} must not begin with a dash: {value}")
            else:
                args.append(str(value))
        return args


def tools_of(settings: Settings, conf: ceph_conf.ClusterConf) -> containers.Tools:
    if settings.connections:
        return containers.Tools(connection=conf.path.parent)
    return containers.of_cluster(settings.run_dir, conf.fsid)


def connection_options(client: MonClient) -> dict[str, str]:
    """For librados."""
    timeout = str(client.settings.command_timeout)
    return {
        "keyring": str(client.credentials.keyring),
        "client_mount_timeout": timeout,
        "rados_mon_op_timeout": timeout,
        "rados_osd_op_timeout": timeout,
        "log_file": "",
        "log_to_stderr": "false",
        "err_to_stderr": "false",
        "admin_socket": "",
        # a few commands need neither three messenger threads nor their buffers
        "ms_async_op_threads": "1",
    }


def connect(settings: Settings, conf: ceph_conf.ClusterConf) -> MonClient:
    """An unopened client, librados if possible: `with connect(settings, conf) as client:`."""
    client = RadosClient(settings, conf)
    has_librados = HAS_RADOS or settings.connections or client.tools.pid
    return client if has_librados else ProgramClient(settings, conf)


def connect_problem(client: MonClient, code: int, message: str) -> Problem:
    """Why a connection failed, by the errno from librados."""
    who, where = client.credentials.client, client.credentials.keyring
    cluster = client.conf.stem
    hosts = client.conf.option("mon_host", who) or "(no mon_host in ceph.conf)"
    # The files of a connection are the server's own, and editing them would not last
    update = f"calamari connection update {client.conf.fsid}"
    if code in (errno.EACCES, errno.EPERM) and client.settings.connections:
        return problem(
            "authentication_failed",
            f"The monitors refuse {who} with the key of the connection",
            f"{update} --key",
        )
    if code in (errno.EACCES, errno.EPERM):
        return problem(
            "authentication_failed",
            f"The monitors of {cluster} refused {who} with the key in {where}: {message}",
            cap_fixes.write_keyring(who, client.conf, where),
        )
    if code in (errno.ETIMEDOUT, errno.ENOTCONN, errno.ECONNREFUSED, errno.EHOSTUNREACH):
        correction = (
            f"run `{update} --mon-host …`"
            if client.settings.connections
            else f"correct mon_host in {client.conf.path}; from this host try: "
            "ceph --connect-timeout 10 -s"
        )
        return problem(
            "monitors_unreachable",
            f"No monitor of {cluster} answered within {client.settings.command_timeout} s "
            f"(mon_host = {hosts}): {message}",
            f"Start the monitors (a majority must run), or {correction}",
        )
    if client.credentials.key_type() > ceph_conf.AES and not client.tools.pid:
        return problem(
            "key_too_new",
            f"The Ceph client of this host cannot read the key of {who} in {where}: it is of a "
            f"newer type ({message})",
            "Install python3-rados and ceph-common of the cluster's release on this host; or, if "
            "the cluster allows it, recreate the key with --key-type=aes",
        )
    return problem(
        "cluster_unreachable",
        f"Cannot connect to {cluster} as {who} with {client.conf.path}: {message}",
        f"Check {client.conf.path} (mon_host, fsid) and {where}; from this host try: "
        f"ceph --conf {client.conf.path} --name {who} -s",
    )


def _errno_of(error: BaseException) -> int:
    number = getattr(error, "errno", None)
    if isinstance(number, int):
        return abs(number)
    if type(error).__name__ == "ObjectNotFound":
        return errno.ENOENT
    return errno.EIO


def _text(value: bytes | str | None) -> str:
    return value.decode("utf-8", "replace") if isinstance(value, bytes) else value or ""


def decoded(out: bytes) -> Any:
    """Output as JSON when it is JSON, else as text, else (a binary map) as `{"base64": ...}`."""
    if not out.strip():
        return None
    try:
        return ceph_json.loads(out)
    except ValueError:
        pass
    try:
        return out.decode()
    except UnicodeDecodeError:
        return {"base64": base64.b64encode(out).decode("ascii")}
