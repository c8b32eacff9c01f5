"""Calamari's configuration: one INI file for all processes (docs/reference/settings.md).

A calamari.conf of the original Calamari works; its obsolete keys produce `Config.warnings`.
"""

from __future__ import annotations

import configparser
import ipaddress
import logging
import os
import pwd
import re
from collections.abc import Iterator, Mapping
from dataclasses import astuple, dataclass, field, fields
from pathlib import Path
from typing import Annotated, Any, NamedTuple, get_args, get_origin, get_type_hints

from .base.old_config import RENAMED, renamed_warning, warning_of

log = logging.getLogger(__name__)

DEFAULT_PATH = "/etc/calamari/calamari.conf"
SIGN_ON_SECTIONS = ("ldap", "oidc")


class ConfigError(Exception):
    """The configuration file cannot be read or holds an invalid value."""


class Key(NamedTuple):
    """The key in the file from which a field of Config is read."""

    section: str
    default: str = ""
    """As the file would give it. `{state_dir}` is the value of that earlier field."""
    name: str = ""
    """Empty if the key has the name of the field."""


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
    state_dir: Annotated[Path, Key("calamari", "/var/lib/calamari")]
    run_dir: Annotated[Path, Key("calamari", "/run/calamari")]
    log_dir: Annotated[Path, Key("calamari", "/var/log/calamari")]
    user: Annotated[str, Key("calamari")]
    """The user that cthulhu and the web process run as; empty: whoever starts them."""
    resource_path: Annotated[tuple[Path, ...], Key("calamari")]
    rpc_socket: Annotated[Path, Key("cthulhu", "{run_dir}/cthulhu.sock")]
    rpc_allowed_users: Annotated[tuple[str, ...], Key("cthulhu")]
    mgr_bind: Annotated[tuple[str, int] | None, Key("cthulhu")]
    """The listener for the mgr module; None: salt-master's address, on the port after its two."""
    log_level: Annotated[str, Key("cthulhu", "INFO")]
    favorite_timeout_factor: Annotated[float, Key("cthulhu", "3")]
    server_timeout_factor: Annotated[float, Key("cthulhu", "3")]
    cluster_contact_threshold: Annotated[float, Key("cthulhu", "60")]
    cluster_map_retention: Annotated[float, Key("cthulhu", "3600")]
    crush_host_type: Annotated[str, Key("cthulhu", "host")]
    emit_events_to_salt_event_bus: Annotated[bool, Key("cthulhu", "false")]
    event_tag_prefix: Annotated[str, Key("cthulhu", "calamari/")]
    request_retention_days: Annotated[float, Key("cthulhu", "30")]
    event_retention_days: Annotated[float, Key("cthulhu", "365")]
    incidents: Annotated[bool, Key("cthulhu", "true")]
    incident_retention_days: Annotated[float, Key("cthulhu", "90")]
    health_retention_days: Annotated[float, Key("cthulhu", "365")]
    plugin_path: Annotated[tuple[Path, ...], Key("cthulhu")]
    s3_plain_http: Annotated[bool, Key("cthulhu", "false")]
    """The agent's setting of that name, for connected clusters."""
    gateway_socket: Annotated[
        Path, Key("salt_gateway", "{run_dir}/salt-gateway.sock", name="socket")
    ]
    salt_config: Annotated[Path, Key("salt_gateway", "/etc/salt/master")]
    master_address: Annotated[str, Key("salt_gateway")]
    """The address of salt-master for minions; empty: the host name in the call to /bootstrap."""
    lean_master: Annotated[bool, Key("salt_gateway", "false")]
    """salt-master runs with the replacements of `salt_gateway.lean_master`."""
    database_url: Annotated[str, Key("database", "sqlite:///{state_dir}/calamari.db", name="url")]
    web_bind: Annotated[str, Key("calamari_web", "127.0.0.1:8000", name="bind")]
    web_workers: Annotated[int, Key("calamari_web", "2", name="workers")]
    secret_key_path: Annotated[Path, Key("calamari_web", "{state_dir}/secret.key")]
    allowed_hosts: Annotated[tuple[str, ...], Key("calamari_web", "localhost,127.0.0.1,[::1]")]
    static_root: Annotated[Path, Key("calamari_web", "{state_dir}/static")]
    audit_retention_days: Annotated[float, Key("calamari_web", "365")]
    audit_max_rows: Annotated[int, Key("calamari_web", "1000000")]
    graphite_path: Annotated[Path, Key("graphite", "{state_dir}/graphite", name="storage_path")]
    """Parent of `whisper_path` and `archive_path`."""
    carbon_config: Annotated[Path, Key("graphite", "{path.parent}/carbon")]
    """Directory of carbon's own files, which `calamari-ctl metrics configure` writes."""
    carbon_bind: Annotated[str, Key("graphite", "127.0.0.1")]
    """Address on which carbon receives points from hosts; its other ports are on loopback."""
    carbon_senders: Annotated[tuple[str, ...], Key("graphite")]
    """Addresses and networks from which carbon takes points, beside those of accepted hosts."""
    carbon_line: Annotated[tuple[str, int] | None, Key("graphite", "127.0.0.1:2003")]
    """Where points are sent to; None: nowhere."""
    carbon_query: Annotated[tuple[str, ...], Key("graphite", "127.0.0.1:7002")]
    """`host:port` or `host:port:instance` of each carbon-cache that has points not yet on disk."""
    graphite_cluster_servers: Annotated[tuple[str, ...], Key("graphite", name="cluster_servers")]
    """`host:port` of graphite-webs over other stores."""
    render_processes: Annotated[int, Key("graphite", "2")]
    """Renderer processes per web process; each serves one API call at a time."""
    render_seconds: Annotated[float, Key("graphite", "20")]
    render_targets: Annotated[int, Key("graphite", "1000")]
    render_points: Annotated[int, Key("graphite", "4000000")]
    """Limits of one API call: time, targets and points read."""
    metrics_interval: Annotated[int, Key("graphite", "60", name="interval")]
    """Seconds between two points of a series."""
    install_diamond: Annotated[bool, Key("graphite", "true")]
    """Managed hosts get and update Diamond by themselves."""
    preallocate: Annotated[bool, Key("graphite", "true")]
    """Allocate whisper files in full, so that a full disk blocks only new series."""
    archive_after_days: Annotated[float, Key("graphite", "7")]
    delete_after_days: Annotated[float, Key("graphite", "90")]
    """Age at which archived series are deleted; 0: never."""
    warnings: tuple[str, ...]
    """One message for each obsolete, renamed, unknown or repeated key."""
    standby: Standby | None = None
    sign_on: Mapping[str, Mapping[str, str]] = field(default_factory=dict, repr=False, hash=False)
    """[ldap] and [oidc] as written, for calamari_rest.sso.options."""
    sign_on_bad_lines: tuple[tuple[str, int], ...] = ()
    """Section and number of each line of theirs that cannot be read."""
    public_url: Annotated[str, Key("calamari_web")] = ""
    """The address that users open, without a final slash; empty: a call's headers tell it."""

    @classmethod
    def load(
        cls, path: str | os.PathLike[str] | None = None, text_from: Path | None = None
    ) -> Config:
        """Read `path`, or what CALAMARI_CONFIG names, or /etc/calamari/calamari.conf. With
        `text_from`, the settings are those that this other file would give in that place."""
        location = Path(path or os.environ.get("CALAMARI_CONFIG", DEFAULT_PATH))
        # As in the original, the last of duplicate keys wins.
        parser = configparser.ConfigParser(
            interpolation=None, strict=False, inline_comment_prefixes=("#", ";")
        )
        try:
            sign_on = _SignOn((text_from or location).read_text(encoding="utf-8-sig"))
            parser.read_file(sign_on.other_lines, str(location))
        except (OSError, UnicodeDecodeError, configparser.Error) as error:
            raise ConfigError(f"Cannot read the configuration {location}: {error}") from error
        warnings = [*_rename_old_keys(parser), *sign_on.warnings]
        read: set[tuple[str, str]] = set()

        def text(section: str, key: str, default: str) -> str:
            read.add((section, key))
            return parser.get(section, key, fallback=default).strip()

        values: dict[str, Any] = {"path": location}
        for name, hint in get_type_hints(cls, include_extras=True).items():
            if get_origin(hint) is Annotated:
                kind, (section, default, key) = get_args(hint)
                key = key or name
                raw = text(section, key, default.format_map(values | {"path": location.absolute()}))
                values[name] = _typed(kind, raw, f"{location}: [{section}] {key}")
        values["log_level"] = values["log_level"].upper()
        values["public_url"] = _public_url(location, values["public_url"])
        standby = Standby(*(text("standby", key.name, "") for key in fields(Standby)))
        warnings += [
            warning_of((section, key))
            for section in parser.sections()
            for key in parser.options(section)
            if (section, key) not in read and section not in SIGN_ON_SECTIONS
        ]
        config = cls(
            **values,
            warnings=tuple(warnings),
            standby=standby if any(astuple(standby)) else None,
            sign_on=sign_on.sections,
            sign_on_bad_lines=tuple(sign_on.bad_lines),
        )
        if problem := next(_problems(config), None):
            raise ConfigError(f"{location}: {problem}")
        return config

    def log_warnings(self) -> None:
        for warning in self.warnings:
            log.warning("%s: %s", self.path, warning)

    @property
    def has_sqlite(self) -> bool:
        return self.database_url.startswith("sqlite:")

    @property
    def connections_dir(self) -> Path:
        """Holds the ceph.conf and the keyring of each connection."""
        return self.run_dir / "connections"

    @property
    def minion_conf(self) -> Path:
        """The configuration of the server's own minion; it exists while there are connections."""
        return self.run_dir / "minion" / "minion"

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


def _typed(kind: Any, text: str, where: str) -> Any:
    """The text as a value of that type. `where` begins the message of a ConfigError."""
    if kind in (int, float):
        try:
            return kind(float(text))
        except (ValueError, OverflowError) as error:
            raise ConfigError(f"{where} = {text!r} is not a number") from error
    if kind is bool:
        if (text := text.lower()) not in configparser.ConfigParser.BOOLEAN_STATES:
            raise ConfigError(f"{where} = {text!r} is not true or false")
        return configparser.ConfigParser.BOOLEAN_STATES[text]
    if get_origin(kind) is tuple:
        item = get_args(kind)[0]
        words = text.split(":" if item is Path else ",")
        return tuple(item(word.strip()) for word in words if word.strip())
    return kind(text) if kind in (str, Path) else _address(text, where)


def _address(text: str, where: str) -> tuple[str, int] | None:
    """`host:port`; None for nothing. Raises ConfigError."""
    if not text:
        return None
    host, _, port = text.rpartition(":")
    if not host or not port.isdigit() or not 0 < int(port) < 65536:
        raise ConfigError(f"{where} = {text!r} is not host:port")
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


def _problems(config: Config) -> Iterator[str]:
    """Values that would fail later and less clearly. Raises ConfigError for a bad address."""
    if not isinstance(logging.getLevelName(config.log_level), int):
        yield (
            f"[cthulhu] log_level = {config.log_level!r} is not one of "
            "DEBUG, INFO, WARNING, ERROR, CRITICAL"
        )
    if not is_free_tag(f"{config.event_tag_prefix}ceph"):
        yield (
            f"[cthulhu] event_tag_prefix = {config.event_tag_prefix!r} must look "
            "like calamari/ and must not be a prefix of Salt or of Calamari's agent"
        )
    if config.standby and not all(astuple(config.standby)):
        yield "[standby] needs name, address and virtual_address"
    if config.standby and config.has_sqlite:
        yield "[standby] needs PostgreSQL in [database] url"
    if config.web_workers < 1:
        yield "[calamari_web] workers must be at least 1"
    interval = config.metrics_interval
    if not (0 < interval <= 3600 and (60 % interval == 0 or interval % 60 == 0)):
        yield (
            f"[graphite] interval = {interval} must be a divisor or a multiple of 60, at most 3600"
        )
    where = f"{config.path}: [graphite]"
    for query in config.carbon_query:
        address, _, instance = query.rpartition(":")
        _address(query if instance.isdigit() else address, f"{where} carbon_query")
    instances = [query.rpartition(":")[2] for query in config.carbon_query]
    if len(instances) > 1 and (
        len(set(instances)) < len(instances) or any(name.isdigit() for name in instances)
    ):
        yield (
            "[graphite] carbon_query: several carbon-caches need distinct "
            "instance names: host:port:instance"
        )
    for sender in config.carbon_senders:
        try:
            ipaddress.ip_network(sender, strict=False)
        except ValueError:
            yield f"[graphite] carbon_senders: {sender!r} is no address or network"
    for server in config.graphite_cluster_servers:
        _address(server, f"{where} cluster_servers")
    for name in ("render_processes", "render_seconds", "render_targets", "render_points"):
        if getattr(config, name) <= 0:
            yield f"[graphite] {name} must be greater than 0"
    if min(config.archive_after_days, config.delete_after_days) < 0:
        yield "[graphite] days must not be negative"
