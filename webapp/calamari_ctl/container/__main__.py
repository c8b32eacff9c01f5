"""The image's entry point: prepare the volume, then become the supervisor, or the command that is given."""

from __future__ import annotations

import fcntl
import os
import secrets
import shutil
import signal
import sys
from pathlib import Path

from cthulhu.base.private_file import write_private
from cthulhu.config import Config, ConfigError

from ..errors import CommandError
from ..main import main as calamari_ctl
from ..serve import certificate
from ..serve.children import set_limits
from . import PORT, RUN, SHIPPED, https_address

UID = 10001
VOLUME = Path("/var/lib/calamari")
OWN_CERTIFICATE = Path("/etc/calamari/tls")


def take_volume() -> None:
    """Lock it until the container ends. The sockets of a second container are not visible here."""
    if os.geteuid() != UID or not os.access(VOLUME, os.W_OK):
        raise CommandError(
            f"The container must run as user {UID}, who must be able to write {VOLUME}"
        )
    descriptor = os.open(VOLUME / "container.lock", os.O_RDWR | os.O_CREAT, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise CommandError("Another container uses this volume: stop it first") from None
    os.set_inheritable(descriptor, True)


def prepare() -> None:
    # The settings are on the volume: operators edit them, and `calamari-ctl restore` replaces them
    for default in (SHIPPED / "etc").rglob("*"):
        place = VOLUME / default.relative_to(SHIPPED)
        if default.is_file() and not place.exists():
            place.parent.mkdir(parents=True, exist_ok=True)
            write_private(place, default.read_bytes())
    Config.load().log_dir.mkdir(exist_ok=True)
    # A restart may leave the sockets and keyrings of the last run there
    shutil.rmtree(RUN, ignore_errors=True)
    RUN.mkdir(0o700)


def set_up_https() -> None:
    """Write the part of nginx's configuration that depends on how the container was started."""
    names = os.environ.get("CALAMARI_TLS_NAMES", "")
    public, key = certificate.choose(OWN_CERTIFICATE, VOLUME / "tls", names)
    addresses = [
        ("0.0.0.0", PORT),
        *([("[::]", PORT)] if Path("/proc/net/if_inet6").exists() else []),
    ]
    if chosen := https_address():
        addresses = [chosen]
    lines = [f"listen {host}:{port} ssl" for host, port in addresses]
    lines += [f"ssl_certificate {public}", f"ssl_certificate_key {key}"]
    (RUN / "https.conf").write_text("".join(f"{line};\n" for line in lines))


def add_first_user(file: Path) -> None:
    """Create the first user, with its password in a file: many more people can read a container's
    log than its volume, and logs are kept elsewhere. The file goes once it has been used."""
    from django.contrib.auth.models import User
    from django.db import transaction

    from calamari_rest.roles import Role, assign_role

    if not User.objects.exists():
        password = secrets.token_hex(12)
        # The file comes first, so that a kill leaves no user whose password nobody knows
        write_private(file, f"{password}\n")
        with transaction.atomic():
            assign_role(User.objects.create_user("admin", "", password), Role.SUPERUSER)
    unused = User.objects.filter(username="admin", last_login=None).first()
    if unused and file.exists() and unused.check_password(file.read_text().strip()):
        print(f"Log in as admin. The password is in the container's file {file}")
    else:
        file.unlink(missing_ok=True)


def main(command: list[str]) -> None:
    # Process 1 ignores each signal that it does not handle
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    os.umask(0o027)
    set_limits()
    try:
        take_volume()
        prepare()
        if not command:
            set_up_https()
            if status := calamari_ctl(["initialize", "--no-admin"]):
                sys.exit(status)
            add_first_user(VOLUME / "first-password")
            command = [sys.executable, "-m", f"{__package__}.supervise"]
        os.execvp(command[0], command)
    except (CommandError, ConfigError, OSError) as error:
        sys.exit(f"Calamari cannot start: {error}")


if __name__ == "__main__":
    main(sys.argv[1:])
