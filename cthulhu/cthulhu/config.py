"""Calamari's configuration: one INI file for all processes (docs/reference/settings.md).

A calamari.conf of the original Calamari works; its obsolete keys produce `Config.warnings`.
"""

from __future__ import annotations

import configparser
import logging
import os
import pwd
import re
from collections.abc import Mapping
from dataclasses import astuple, dataclass, field, fields, replace
from pathlib import Path

from .base.old_config import RENAMED, renamed_warning, warning_of

log = logging.getLogger(__name__)

DEFAULT_PATH = "/etc/calamari/calamari.conf"
SIGN_ON_SECTIONS = ("ldap", "oidc")


class ConfigError(Exception):
    """The configuration file cannot be read or holds an invalid value."""


@dataclass(frozen=True)
class Standby:
    """The section [standby]: this server is one of several on the same database."""

    name: str
    address: str
    """This server's own address, at which the hosts reach its carbon."""
    virtual_address: str
    """The address that keepalived keeps on the active server."""


@dataclass(frozen=True)
class Config:
    """Every setting, typed. Paths are absolute; times are in seconds."""

    path: Path
    state_dir: Path
    run_dir: Path
    log_dir: Path
    user: str
    """The user that cthulhu and the web process run as; empty: whoever starts them."""
    resource_path: tuple[Path, ...]
    rpc_socket: Path
    rpc_allowed_users: tuple[str, ...]
    mgr_bind: tuple[str, int] | None
    """The listener for the mgr module; None: salt-master's address, on the port after its two."""
    log_level: str
    favorite_timeout_factor: float
    server_timeout_factor: float
    cluster_contact_threshold: float
    cluster_map_retention: float
    crush_host_type: str
    emit_events_to_salt_event_bus: bool
    event_tag_prefix: str
    request_retention_days: float
    event_retention_days: float
    health_retention_days: float
    plugin_path: tuple[Path, ...]
    gateway_socket: Path
    salt_config: Path
    master_address: str
    """The address of salt-master for minions; empty: the host name in the call to /bootstrap."""
    lean_master: bool
    """salt-master runs with the replacements of `salt_gateway.lean_master`."""
    database_url: str
    web_bind: str
    web_workers: int
    secret_key_path: Path
    allowed_hosts: tuple[str, ...]
    static_root: Path
    audit_retention_days: float
    audit_max_rows: int
    graphite_path: Path
    """Parent of `whisper_path` and `archive_path`."""
    carbon_config: Path
    """Directory of carbon's own files, which `calamari-ctl metrics configure` writes."""
    carbon_bind: str
    """Address on which carbon receives points from hosts; its other ports are on loopback."""
    carbon_line: tuple[str, int] | None
    """Where points are sent to; None: nowhere."""
    carbon_query: tuple[str, ...]
    """`host:port` or `host:port:instance` of each carbon-cache that has points not yet on disk."""
    graphite_cluster_servers: tuple[str, ...]
    """`host:port` of graphite-webs over other stores."""
    render_processes: int
    """Renderer processes per web process; each serves one API call at a time."""
    render_seconds: float
    render_targets: int
    render_points: int
    """Limits of one API call: time, targets and points read."""
    metrics_interval: int
    """Seconds between two points of a series."""
    install_diamond: bool
    """Managed hosts get and update Diamond by themselves."""
    preallocate: bool
    """Allocate whisper files in full, so that a full disk blocks only new series."""
    archive_after_days: float
    delete_after_days: float
    """Age at which archived series are deleted; 0: never."""
    warnings: tuple[str, ...]
    """One message for each obsolete, renamed, unknown or repeated key."""
    standby: Standby | None = None
    sign_on: Mapping[str, Mapping[str, str]] = field(default_factory=dict, repr=False, hash=False)
    """[ldap] and [oidc] as written, for calamari_rest.sso.options."""
    sign_on_bad_lines: tuple[tuple[str, int], ...] = ()
    """Section and number of each line of theirs that cannot be read."""
    public_url: str = ""
    """The address that users open, without a final slash; empty: a call's headers tell it."""

    @classmethod
    def load(cls, path: str | os.PathLike[str] | None = None) -> Config:
        """Read `path`, or what CALAMARI_CONFIG names, or /etc/calamari/calamari.conf."""
        location = Path(path or os.environ.get("CALAMARI_CONFIG", DEFAULT_PATH))
        # As in the original, the last of duplicate keys wins.
        parser = configparser.ConfigParser(
            interpolation=None, strict=False, inline_comment_prefixes=("#", ";")
        )
        try:
            sign_on = _SignOn(location.read_text(encoding="utf-8-sig"))
            parser.read_file(sign_on.other_lines, str(location))
        except (OSError, UnicodeDecodeError, configparser.Error) as error:
            raise ConfigError(f"Cannot read the configuration {location}: {error}") from error
        warnings = [*_rename_old_keys(parser), *sign_on.warnings]
        read: set[tuple[str, str]] = set()

        def text(section: str, key: str, default: str) -> str:
            read.add((section, key))
            return parser.get(section, key, fallback=default).strip()

        def number(section: str, key: str, default: float) -> float:
            raw = text(section, key, str(default))
            try:
                return float(raw)
            except ValueError as error:
                raise ConfigError(
                    f"{location}: [{section}] {key} = {raw!r} is not a number"
                ) from error

        def boolean(section: str, key: str, default: str) -> bool:
            raw = text(section, key, default).lower()
            if raw not in parser.BOOLEAN_STATES:
                raise ConfigError(f"{location}: [{section}] {key} = {raw!r} is not true or false")
            return parser.BOOLEAN_STATES[raw]

        def strings(section: str, key: str, default: str, separator: str = ",") -> tuple[str, ...]:
            raw = text(section, key, default)
            return tuple(word.strip() for word in raw.split(separator) if word.strip())

        state_dir = Path(text("calamari", "state_dir", "/var/lib/calamari"))
        run_dir = Path(text("calamari", "run_dir", "/run/calamari"))
        standby = Standby(*(text("standby", key.name, "") for key in fields(Standby)))
        config = cls(
            path=location,
            state_dir=state_dir,
            run_dir=run_dir,
            log_dir=Path(text("calamari", "log_dir", "/var/log/calamari")),
            user=text("calamari", "user", ""),
            resource_path=tuple(Path(p) for p in strings("calamari", "resource_path", "", ":")),
            rpc_socket=Path(text("cthulhu", "rpc_socket", str(run_dir / "cthulhu.sock"))),
            rpc_allowed_users=strings("cthulhu", "rpc_allowed_users", ""),
            mgr_bind=parse_address(
                location, "mgr_bind", text("cthulhu", "mgr_bind", ""), "cthulhu"
            ),
            log_level=text("cthulhu", "log_level", "INFO").upper(),
            favorite_timeout_factor=number("cthulhu", "favorite_timeout_factor", 3),
            server_timeout_factor=number("cthulhu", "server_timeout_factor", 3),
            cluster_contact_threshold=number("cthulhu", "cluster_contact_threshold", 60),
            cluster_map_retention=number("cthulhu", "cluster_map_retention", 3600),
            crush_host_type=text("cthulhu", "crush_host_type", "host"),
            emit_events_to_salt_event_bus=boolean(
                "cthulhu", "emit_events_to_salt_event_bus", "false"
            ),
            event_tag_prefix=text("cthulhu", "event_tag_prefix", "calamari/"),
            request_retention_days=number("cthulhu", "request_retention_days", 30),
            event_retention_days=number("cthulhu", "event_retention_days", 365),
            health_retention_days=number("cthulhu", "health_retention_days", 365),
            plugin_path=tuple(Path(p) for p in strings("cthulhu", "plugin_path", "", ":")),
            gateway_socket=Path(text("salt_gateway", "socket", str(run_dir / "salt-gateway.sock"))),
            salt_config=Path(text("salt_gateway", "salt_config", "/etc/salt/master")),
            master_address=text("salt_gateway", "master_address", ""),
            lean_master=boolean("salt_gateway", "lean_master", "false"),
            database_url=text("database", "url", f"sqlite:///{state_dir / 'calamari.db'}"),
            web_bind=text("calamari_web", "bind", "127.0.0.1:8000"),
            web_workers=int(number("calamari_web", "workers", 2)),
            secret_key_path=Path(
                text("calamari_web", "secret_key_path", str(state_dir / "secret.key"))
            ),
            allowed_hosts=strings("calamari_web", "allowed_hosts", "localhost,127.0.0.1,[::1]"),
            static_root=Path(text("calamari_web", "static_root", str(state_dir / "static"))),
            audit_retention_days=number("calamari_web", "audit_retention_days", 365),
            audit_max_rows=int(number("calamari_web", "audit_max_rows", 1_000_000)),
            graphite_path=Path(text("graphite", "storage_path", str(state_dir / "graphite"))),
            carbon_config=Path(
                text("graphite", "carbon_config", str(location.absolute().parent / "carbon"))
            ),
            carbon_bind=text("graphite", "carbon_bind", "127.0.0.1"),
            carbon_line=parse_address(
                location, "carbon_line", text("graphite", "carbon_line", "127.0.0.1:2003")
            ),
            carbon_query=strings("graphite", "carbon_query", "127.0.0.1:7002"),
            graphite_cluster_servers=strings("graphite", "cluster_servers", ""),
            render_processes=int(number("graphite", "render_processes", 2)),
            render_seconds=number("graphite", "render_seconds", 20),
            render_targets=int(number("graphite", "render_targets", 1000)),
            render_points=int(number("graphite", "render_points", 4_000_000)),
            metrics_interval=int(number("graphite", "interval", 60)),
            install_diamond=boolean("graphite", "install_diamond", "true"),
            preallocate=boolean("graphite", "preallocate", "true"),
            archive_after_days=number("graphite", "archive_after_days", 7),
            delete_after_days=number("graphite", "delete_after_days", 90),
            warnings=(),
            standby=standby if any(astuple(standby)) else None,
            sign_on=sign_on.sections,
            sign_on_bad_lines=tuple(sign_on.bad_lines),
            public_url=_public_url(location, text("calamari_web", "public_url", "")),
        )
        _check(config)
        unread = [
            (section, key)
            for section in parser.sections()
            for key in parser.options(section)
            if (section, key) not in read and section not in SIGN_ON_SECTIONS
        ]
        return replace(config, warnings=(*warnings, *(warning_of(key) for key in unread)))

    def log_warnings(self) -> None:
        for warning in self.warnings:
            log.warning("%s: %s", self.path, warning)

    @property
    def has_sqlite(self) -> bool:
        return self.database_url.startswith("sqlite:")

    @property
    def whisper_path(self) -> Path:
        return self.graphite_path / "whisper"

    @property
    def archive_path(self) -> Path:
        return self.graphite_path / "archive"

    @property
    def user_id(self) -> int | None:
        """The uid of `user`, if set. Raises ConfigError for an unknown user."""
        if not self.user:
            return None
        try:
            return pwd.getpwnam(self.user).pw_uid
        except KeyError:
            raise ConfigError(f"{self.path}: there is no user {self.user!r}") from None


class _SignOn:
    """Takes [ldap] and [oidc] out of the file. configparser would refuse the whole file for one
    bad line of theirs, and would cut groups and passwords at ` #` and ` ;`."""

    def __init__(self, content: str) -> None:
        self.sections: dict[str, dict[str, str]] = {}
        self.bad_lines: list[tuple[str, int]] = []
        self.warnings: list[str] = []
        self.other_lines = content.split("\n")
        section, key, key_indent = "", "", 0
        for number, line in enumerate(content.split("\n"), 1):
            text, indent = line.strip(), len(line) - len(line.lstrip())
            if not text or text[0] in "#;":
                continue
            continues = bool(key) and indent > key_indent
            if not continues:
                name, *value = re.split("[=:]", text, maxsplit=1)
                key, key_indent = name.strip().lower() if value else "", indent
                # A broken header stays fatal: it may be that of [database].
                if text[0] == "[":
                    section, key = text[1:].partition("]")[0], ""
                    continue
            if section not in SIGN_ON_SECTIONS:
                continue
            self.other_lines[number - 1] = ""
            values = self.sections.setdefault(section, {})
            if continues:
                values[key] += f"\n{text}"
            elif not key:
                self.bad_lines.append((section, number))
            else:
                if key in values:
                    repeated = f"[{section}] {key} is repeated in line {number}"
                    self.warnings.append(f"{repeated}, and only the last one counts")
                values[key] = value[0].strip()


def _rename_old_keys(parser: configparser.ConfigParser) -> list[str]:
    """Move the values of renamed keys to their new names; returns the warnings."""
    warnings = []
    for old, new in RENAMED.items():
        if not parser.has_option(*old):
            continue
        used = not parser.has_option(*new)
        if used:
            if not parser.has_section(new[0]):
                parser.add_section(new[0])
            parser.set(*new, parser.get(*old))
        parser.remove_option(*old)
        warnings.append(renamed_warning(old, used))
    return warnings


def parse_address(
    location: Path, key: str, text: str, section: str = "graphite"
) -> tuple[str, int] | None:
    """`host:port`; None for nothing. Raises ConfigError."""
    if not text:
        return None
    host, _, port = text.rpartition(":")
    if not host or not port.isdigit() or not 0 < int(port) < 65536:
        raise ConfigError(f"{location}: [{section}] {key} = {text!r} is not host:port")
    return host.strip("[]"), int(port)


def _public_url(location: Path, text: str) -> str:
    """Spelt as browsers spell an origin. The path needs no escapes, in a URL or in HTML."""
    if not text:
        return ""
    form = r"(https?)://([a-z\d.-]+|\[\w*:[\w:]+\])(?::([1-9]\d{0,4}))?((?:/[\w~-][\w.~-]*)*)/?"
    found = re.fullmatch(form, text, re.ASCII | re.IGNORECASE)
    if not found or int(found[3] or 0) > 65535:
        raise ConfigError(
            f"{location}: [calamari_web] public_url = {text!r} is not like "
            "https://host[:port][/path]"
        )
    scheme, host, port, path = found[1].lower(), found[2].lower(), found[3], found[4]
    is_usual = port in (None, "443" if scheme == "https" else "80")
    return f"{scheme}://{host}{'' if is_usual else f':{port}'}{path}"


def is_free_tag(tag: str) -> bool:
    """Whether this tag cannot be mistaken for an event of Salt or of an agent."""
    return re.fullmatch(r"(?!(salt|ceph|minion)[/_])[\w.-]+(/[\w.-]+)+", tag) is not None


def _check(config: Config) -> None:
    """Raises ConfigError for values that would fail later and less clearly."""
    if not isinstance(logging.getLevelName(config.log_level), int):
        raise ConfigError(
            f"{config.path}: [cthulhu] log_level = {config.log_level!r} is not one of "
            "DEBUG, INFO, WARNING, ERROR, CRITICAL"
        )
    if not is_free_tag(f"{config.event_tag_prefix}ceph"):
        raise ConfigError(
            f"{config.path}: [cthulhu] event_tag_prefix = {config.event_tag_prefix!r} must look "
            "like calamari/ and must not be a prefix of Salt or of Calamari's agent"
        )
    if config.standby and not all(astuple(config.standby)):
        raise ConfigError(f"{config.path}: [standby] needs name, address and virtual_address")
    if config.standby and config.has_sqlite:
        raise ConfigError(f"{config.path}: [standby] needs PostgreSQL in [database] url")
    if config.web_workers < 1:
        raise ConfigError(f"{config.path}: [calamari_web] workers must be at least 1")
    interval = config.metrics_interval
    if not (0 < interval <= 3600 and (60 % interval == 0 or interval % 60 == 0)):
        raise ConfigError(
            f"{config.path}: [graphite] interval = {interval} must be a divisor or a multiple "
            "of 60, at most 3600"
        )
    for query in config.carbon_query:
        address, _, instance = query.rpartition(":")
        parse_address(config.path, "carbon_query", query if instance.isdigit() else address)
    instances = [query.rpartition(":")[2] for query in config.carbon_query]
    if len(instances) > 1 and (
        len(set(instances)) < len(instances) or any(name.isdigit() for name in instances)
    ):
        raise ConfigError(
            f"{config.path}: [graphite] carbon_query: several carbon-caches need distinct "
            "instance names: host:port:instance"
        )
    for server in config.graphite_cluster_servers:
        parse_address(config.path, "cluster_servers", server)
    for name in ("render_processes", "render_seconds", "render_targets", "render_points"):
        if getattr(config, name) <= 0:
            raise ConfigError(f"{config.path}: [graphite] {name} must be greater than 0")
    if min(config.archive_after_days, config.delete_after_days) < 0:
        raise ConfigError(f"{config.path}: [graphite] days must not be negative")
