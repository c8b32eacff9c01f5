"""The systemd service of `calamari serve`: a user's own unit, or a system unit for root."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from cthulhu.base import installation
from cthulhu.base.private_file import write_private
from cthulhu.config import Config, ConfigError

from ..errors import CommandError
from . import ceph_client
from .addresses import Address
from .children import rotate_log
from .console import say
from .home import Home, user_name

NAME = "calamari-serve"
KEPT_VARIABLES = ("PATH", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", *ceph_client.VARIABLES)
"""The service gets these from the shell that installs it."""
USER_MANAGER_TIMEOUT_SECONDS = 30
_UNIT = """\
# `calamari serve --install-service` writes this file. Use `systemctl edit` for your own settings.
[Unit]
Description=Calamari in {home}
After=network-online.target
Wants=network-online.target
# The address or the directory may appear late during a boot
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStart={command}
Environment={environment}
Restart=always
RestartSec=10
TimeoutStartSec=660
# The server stops and restarts its own processes. carbon first writes its cache.
KillMode=mixed
OOMPolicy=continue
TimeoutStopSec=200
NoNewPrivileges=yes

[Install]
WantedBy={target}
"""


class Service:
    """The service of one directory. Its methods raise CommandError and OSError."""

    def __init__(self, home: Home) -> None:
        if not Path("/run/systemd/system").is_dir() or not shutil.which("systemctl"):
            raise CommandError(
                "systemd does not run on this machine. Let its own service manager run `calamari "
                "serve`, or use `nohup calamari serve &`, which lasts until the next reboot"
            )
        home.require_own()
        self._home = home
        self._link = home.path / installation.SERVICE_LINK
        self._is_of_user = os.geteuid() != 0
        if self._is_of_user:
            # After su or sudo, these are missing or those of another user
            os.environ["XDG_RUNTIME_DIR"] = f"/run/user/{os.geteuid()}"
            os.environ.pop("DBUS_SESSION_BUS_ADDRESS", None)
        self.unit = self._choose_unit()

    def _choose_unit(self) -> Path:
        """Find this directory's unit, or a free name. The first server gets the plain one."""
        place = installation.SYSTEM_UNITS
        if self._is_of_user:
            place = Path(f"~{user_name()}/.config/systemd/user").expanduser()
        suffix = hashlib.sha256(bytes(self._home.path)).hexdigest()[:8]
        plain = place / f"{NAME}.service"
        further = place / f"{NAME}-{suffix}.service"
        is_taken = plain.exists() and _directory_of(plain) != self._home.path
        return further if is_taken or further.exists() else plain

    def require_no_other_at(self, address: Address) -> None:
        """Refuse the address of another service, even a stopped one: it could win after a boot."""
        for unit in self.unit.parent.glob(f"{NAME}*.service"):
            directory = _directory_of(unit)
            if directory is None or directory == self._home.path:
                continue
            try:
                other = Address.of(Config.load(directory / "calamari.conf").web_bind)
            except (CommandError, ConfigError):
                continue  # that server cannot start
            if address.overlaps(other):
                raise CommandError(
                    f"The service {unit.stem} also uses {other}. Choose another --port, or first "
                    f"run `calamari serve --remove-service --dir {shlex.quote(str(directory))}`"
                )

    def enable_lingering(self) -> None:
        """Make systemd run this user's units from the boot on, without a login."""
        if not self._is_of_user:
            return
        user = user_name()
        if not Path("/var/lib/systemd/linger", user).exists():
            done = _run("loginctl", "--no-ask-password", "enable-linger", user)
            if done.returncode:
                raise CommandError(
                    f"{user} may not keep a service running after a logout ({done.stderr.strip()})."
                    f" Run `sudo loginctl enable-linger {user}`, and then this command again"
                )
        deadline = time.monotonic() + USER_MANAGER_TIMEOUT_SECONDS
        while _run("systemctl", "--user", "show-environment").returncode:
            if time.monotonic() > deadline:
                raise CommandError(
                    f"systemd has not started a manager for {user}: see `systemctl status "
                    f"user@{os.geteuid()}`. It needs the package libpam-systemd or systemd-pam"
                )
            time.sleep(0.5)

    @contextlib.contextmanager
    def stopped(self) -> Iterator[None]:
        """Stop a running service, and start it again if the block fails."""
        state = self._systemctl("show", "--value", "--property=ActiveState", self.unit.name)
        was_running = state not in ("inactive", "failed")
        try:
            if was_running:
                say(f"Stopping {self.unit.stem}")
                self._systemctl("stop", self.unit.name)
            yield
        except BaseException:
            if was_running:
                say(f"Starting {self.unit.stem} again")
                self._systemctl("start", "--no-block", self.unit.name)
            raise

    def install(self) -> str:
        """Write, enable and start the unit. Return what the server has said until it was ready."""
        is_new = not self.unit.exists()
        self.unit.parent.mkdir(parents=True, exist_ok=True)
        write_private(self.unit, self._unit_text())
        self.unit.chmod(0o644)
        self._link.unlink(missing_ok=True)
        self._link.symlink_to(self.unit)
        self._systemctl("enable", self.unit.name)
        self._systemctl("daemon-reload")
        earlier = self._read_log()
        try:
            self._systemctl("start", self.unit.name)
        except CommandError as error:
            outcome = "systemd keeps trying"
            if is_new:
                self.remove()
                outcome = "it was removed again"
            said = self._read_log().removeprefix(earlier).strip() or error
            raise CommandError(f"The service did not start, and {outcome}:\n{said}") from error
        return self._read_log().removeprefix(earlier)

    def remove(self) -> None:
        self._systemctl("disable", "--now", self.unit.name)
        self.unit.unlink()
        self._link.unlink(missing_ok=True)
        self._systemctl("daemon-reload")
        with contextlib.suppress(CommandError):  # it fails unless the unit has failed
            self._systemctl("reset-failed", self.unit.name)

    def _unit_text(self) -> str:
        # Through env, because SELinux does not let systemd execute a file in a home directory
        words = ["/usr/bin/env", sys.executable, "-P", "-m", "calamari_client", "serve"]
        words += ["--as-service", f"--dir={self._home.path}"]
        kept = {name: os.environ[name] for name in KEPT_VARIABLES if name in os.environ}
        if kept.get("SSL_CERT_FILE", "").startswith(f"{sys.prefix}/"):
            del kept["SSL_CERT_FILE"]  # the archive's own choice, while the machine has no store
        variables = [f"{name}={value}" for name, value in kept.items()]
        return _UNIT.format(
            home=self._home.path,
            command=" ".join(map(_quoted, words)).replace("$", "$$"),
            environment=" ".join(map(_quoted, variables)),
            target="default.target" if self._is_of_user else "multi-user.target",
        )

    def _read_log(self) -> str:
        log = self._home.service_log
        return log.read_text(errors="replace") if log.exists() else ""

    def _systemctl(self, *words: str) -> str:
        done = _run(*installation.systemctl_for(self.unit), *words)
        if done.returncode:
            raise CommandError(f"systemctl {' '.join(words)} has failed: {done.stderr.strip()}")
        return done.stdout.strip()


def write_output_to(log: Path) -> None:
    """Redirect this process's output. Many systems do not let a user read the journal."""
    log.parent.mkdir(exist_ok=True)
    rotate_log(log)
    with log.open("ab") as file:
        os.dup2(file.fileno(), sys.stdout.fileno())
        os.dup2(file.fileno(), sys.stderr.fileno())


def notify_ready(address: str) -> None:
    """Tell systemd that the server answers. `address` is the value of NOTIFY_SOCKET."""
    if address.startswith("@"):
        address = "\0" + address[1:]
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
        sender.sendto(b"READY=1", address)


def _directory_of(unit: Path) -> Path | None:
    found = re.search(r'^ExecStart=.* "--dir=(.+?)"', unit.read_text(), re.MULTILINE)
    return Path(found[1]) if found else None


def _quoted(word: str) -> str:
    escapes = {"\\": "\\\\", '"': '\\"', "\n": "\\n", "%": "%%"}
    return '"' + "".join(escapes.get(character, character) for character in word) + '"'


def _run(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
