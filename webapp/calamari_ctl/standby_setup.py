"""`calamari-ctl standby prepare` and `join`: the settings and secrets of the two servers."""

from __future__ import annotations

import argparse
import ipaddress
import json
import re
import socket
import tempfile
from pathlib import Path
from string import Template

import psutil

from calamari_agent.protocol.hosts import is_loopback
from cthulhu.base import installation
from cthulhu.base.active_file import ActiveFile
from cthulhu.config import Config, Standby
from cthulhu.metrics.carbon_files import line_port

from . import backup, config_file
from .database import use_database
from .errors import CommandError
from .failures import real_user
from .metrics import write_carbon_files
from .server import hand_over, require_stopped

MARK = b"Calamari standby 1"
KEEPALIVED = Path(__file__).resolve().parents[2] / "conf" / "keepalived"


def prepare(options: argparse.Namespace, config: Config) -> None:
    """On the server that has the hosts. It can be repeated, as for a new standby."""
    from cthulhu.mgr.identity import Identity

    _require_packages(config)
    if config.has_sqlite:
        raise CommandError("A standby needs PostgreSQL: see `calamari-ctl database move`")
    name = options.name or (config.standby.name if config.standby else _host_name())
    own = Standby(name, options.address, options.virtual_address)
    addresses = own.address, options.standby_address, own.virtual_address
    if len(set(addresses)) < 3 or len({":" in each for each in addresses}) > 1:
        raise CommandError("The three addresses must differ, and be all IPv4 or all IPv6")
    _require_room(name, options.standby_address)
    _require_shared(config)
    keepalived = _keepalived(config, own, options.standby_address)

    everywhere = "::" if ":" in own.address else "0.0.0.0"
    values = {"standby": vars(own)}
    if config.mgr_bind:
        values["cthulhu"] = {"mgr_bind": f"{everywhere}:{config.mgr_bind[1]}"}
    if not is_loopback(config.carbon_bind):
        values["graphite"] = {"carbon_bind": everywhere}
        if config.carbon_line and config.carbon_line[0] in (config.carbon_bind, *addresses):
            values["graphite"]["carbon_line"] = f"localhost:{line_port(config)}"
    text = config_file.with_values(config_file.text_of(config), values)
    salt = f"# Written by `calamari-ctl standby`: the virtual address comes and goes\ninterface: '{everywhere}'\n"

    Identity(config.state_dir / "mgr.pem")  # both servers need it before the first module does
    with tempfile.TemporaryDirectory(dir=config.state_dir) as directory:
        scratch = Path(directory)
        (scratch / "calamari.conf").write_text(text)
        (scratch / "standby.conf").write_text(salt)
        (scratch / "standby.json").write_text(json.dumps({"address": options.standby_address}))
        places = {path.name: path for path in scratch.iterdir()}
        places |= {"master.d": _salt_settings(config), **backup.key_files(config)}
        backup.write_archive(Path(options.file), MARK, places)
    _install(config_file.replace_file(config, text), salt, keepalived)
    print(f"Wrote {options.file}. It holds salt-master's private key: keep it secret")
    print("Then, on the standby: `calamari-ctl standby join` with that file")


def join(options: argparse.Namespace, config: Config) -> None:
    """On the new server. Everything is checked before anything is replaced."""
    from calamari_rest.audit import audited_command
    from cthulhu.persistence.models import ServerRecord

    _require_packages(config)
    require_stopped(config)
    if not options.yes_i_am_sure and _has_rows(ServerRecord._meta.db_table):
        raise CommandError(
            f"This server has hosts of its own. Joining replaces {config.path} and its keys: "
            "add --yes-i-am-sure"
        )
    with tempfile.TemporaryDirectory(dir=config.state_dir) as directory:
        scratch = Path(directory)
        backup.unpack(options.file, scratch, MARK, "standby prepare")
        first = Config.load(scratch / "calamari.conf")
        assert first.standby is not None
        address = json.loads((scratch / "standby.json").read_text())["address"]
        own = Standby(options.name or _host_name(), address, first.standby.virtual_address)
        keepalived = _keepalived(config, own, first.standby.address)
        use_database(first.database_url)
        _require_active(first.standby, own)
        _require_room(own.name, first.standby.address)

        values = {**_own_paths(config, first), "standby": vars(own)}
        with audited_command(real_user(), "standby join", f"{own.name} {own.address}"):
            backup.put_back(scratch, {"master.d": _salt_settings(config)})  # it may set pki_dir
            keys = backup.key_files(config)
            print(f"Replacing {', '.join(map(str, (config.path, *keys.values())))}")
            backup.put_back_keys(scratch, keys)
            text = config_file.with_values(config_file.text_of(first), values)
            config = config_file.replace_file(config, text)
            _install(config, (scratch / "standby.conf").read_text(), keepalived)
    print(f"Then `calamari-ctl status` shows {own.name} as the standby. Delete {options.file}")


def _install(config: Config, salt: str, keepalived: str) -> None:
    _salt_settings(config).mkdir(exist_ok=True)
    (_salt_settings(config) / "standby.conf").write_text(salt)
    path = config.path.with_name("keepalived.conf").absolute()
    path.write_text(keepalived)
    write_carbon_files(config)
    hand_over(config)
    print(f"Wrote {config.path} and {path}. Now run\n")
    print(f"  echo 'include {path}' >>/etc/keepalived/keepalived.conf")
    print("  systemctl enable calamari.target keepalived")
    print("  systemctl restart calamari.target keepalived\n")


def _keepalived(config: Config, own: Standby, peer: str) -> str:
    """Raises CommandError if this server does not have its address."""
    for interface, addresses in psutil.net_if_addrs().items():
        if any(each.address == own.address for each in addresses):
            return Template((KEEPALIVED / "keepalived.conf").read_text()).substitute(
                vars(own),
                peer=peer,
                interface=interface.partition(":")[0],
                router_id=int(ipaddress.ip_address(own.virtual_address)) % 255 + 1,
                user=config.user or "root",
                script=KEEPALIVED / "is-active.sh",
                file=ActiveFile(config.run_dir).path,
            )
    raise CommandError(f"No interface of this server has the address {own.address}")


def _require_shared(config: Config) -> None:
    from django.db import connection

    host = connection.settings_dict["HOST"] or "a unix socket"
    if not connection.settings_dict["HOST"] or host.startswith("/") or is_loopback(host):
        raise CommandError(
            f"[database] url in {config.path} uses {host}: both servers must reach PostgreSQL "
            "at the same address"
        )


def _require_packages(config: Config) -> None:
    if installation.is_served(config.path):
        raise CommandError(
            "`calamari serve` cannot have a standby, which needs the units of the packages: "
            "docs/serve.md describes the move"
        )


def _require_room(name: str, peer: str) -> None:
    from cthulhu.persistence import management_servers

    for row in management_servers.rows():
        if row.id != name and row.address != peer:
            raise CommandError(
                f"The server {row.id} at {row.address} is known already. To replace it, run "
                f"`calamari-ctl standby remove {row.id}`"
            )


def _require_active(first: Standby, own: Standby) -> None:
    from cthulhu import __version__
    from cthulhu.persistence import lease, management_servers

    if own.name == first.name:
        raise CommandError(f"The other server is called {own.name}: give this one a --name")
    held = lease.read()
    if held.active != first.name or held.record.keys_of != first.name:
        raise CommandError(
            f"{first.name} is not active with its new settings yet: restart Calamari there"
        )
    version = next(row.version for row in management_servers.rows() if row.id == first.name)
    if version != __version__:
        raise CommandError(f"{first.name} runs Calamari {version}, and this is {__version__}")


def _own_paths(config: Config, first: Config) -> config_file.Values:
    """Where this server keeps its files, if the first one keeps them elsewhere."""
    values: dict[str, dict[str, str]] = {}
    for section, key, attribute in (
        *(("calamari", name, name) for name in ("state_dir", "run_dir", "log_dir")),
        ("salt_gateway", "salt_config", "salt_config"),
        ("calamari_web", "secret_key_path", "secret_key_path"),
        ("graphite", "storage_path", "graphite_path"),
    ):
        if (path := getattr(config, attribute)) != getattr(first, attribute):
            values.setdefault(section, {})[key] = str(path)
    return values


def _has_rows(table: str) -> bool:
    from django.db import connection

    if table not in connection.introspection.table_names():
        return False
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT 1 FROM {table} LIMIT 1")
        return cursor.fetchone() is not None


def _salt_settings(config: Config) -> Path:
    return config.salt_config.with_name("master.d")


def _host_name() -> str:
    return socket.gethostname().partition(".")[0]


def ip_address(text: str) -> str:
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        raise argparse.ArgumentTypeError(f"{text!r} is not an IP address like 192.0.2.10") from None


def server_name(text: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]{0,254}", text):
        raise argparse.ArgumentTypeError("a name has letters, digits, `.`, `_` and `-`")
    return text
