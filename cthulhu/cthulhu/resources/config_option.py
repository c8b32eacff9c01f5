"""The cluster's central configuration database."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any
from uuid import uuid4

from calamari_agent.protocol.secret_rule import digest_of
from calamari_api.resources.config_option import ConfigOptionRow
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CalamariError, Invalid
from cthulhu.persistence.encryption import keyed_digest
from cthulhu.rados.configuration.library import LIBRARY
from cthulhu.rados.configuration.mclock import check_mclock
from cthulhu.rados.configuration.options import Option, is_secret, services_of, target_of, text_of
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import NamedResource

MAX_MATCHES = 100


class ConfigOptionRequestFactory(RequestFactory):
    def create(self, attributes: dict[str, Any]) -> Plan | None:
        """`{"who": "osd/class:hdd", "name", "value"}`."""
        errors = {
            name: ["Required during POST"]
            for name in ("who", "name", "value")
            if not isinstance(attributes.get(name), str)
        }
        if errors:
            raise Invalid.fields(errors)
        # Ceph accepts spaces in names, as in ceph.conf.
        name = "_".join(attributes["name"].split())
        return self._set(attributes["who"], name, attributes["value"])

    def update(self, identifier: str, attributes: dict[str, Any]) -> Plan | None:
        if not isinstance(attributes.get("value"), str):
            raise Invalid("Required during PATCH", field="value")
        who, name = _parts(identifier)
        return self._set(who, name, attributes["value"])

    def replace(self, identifier: str, attributes: dict[str, Any]) -> Plan | None:
        return self.update(identifier, attributes)

    def delete(self, identifier: str) -> Plan:
        who, name = _parts(identifier)
        return Plan(
            kind="rados",
            headline=f"Removing the option {name} of {who} from {self.view.name}",
            commands=[("config rm", {"who": who, "name": name})],
        )

    def _set(self, who: str, name: str, value: str) -> Plan | None:
        target = target_of(who)
        if target is None:
            raise Invalid(f"unrecognized config target {who!r:.200}", field="who")
        stored = _stored(self.view, *target, name)
        if stored is not None and digest_of(stored) == digest_of(value):
            return None  # even if it was set with `--force`, and would not pass the checks
        option = LIBRARY.checked(self.view, name, value)
        if target[0].partition(".")[0] in ("global", "osd"):
            check_mclock(self.view, name, target[0])
        # Ceph keeps 0.25 as 0.250000.
        is_float = option.type == "float" and not is_secret(name, value)
        if stored is not None and is_float and float(stored) == float(value):
            return None
        shown = "***" if is_secret(name, value) else value
        return Plan(
            kind="rados",
            headline=f"Setting the option {name}={shown:.100} for {who} in {self.view.name}",
            commands=[("config set", {"who": who, "name": name, "value": value})],
        )


class ConfigOptionResource(NamedResource):
    name = "config_option"
    maps = (SyncType.CONFIG,)
    # Per-daemon entries are in no map, but changing them bumps that map's version.
    max_age = 10.0
    factory = ConfigOptionRequestFactory

    def rows(self, view: ClusterView) -> Sequence[ConfigOptionRow]:
        entries = _dump(view)
        options = LIBRARY.options(view, [str(entry["name"]) for entry in entries])
        rows = [
            _row(
                str(entry["name"]),
                entry["section"],
                entry["mask"],
                entry["value"],
                "database",
                options.get(str(entry["name"])),
            )
            for entry in entries
        ]
        return sorted(rows, key=lambda row: row.id)

    def unshown(self, view: ClusterView, row: ConfigOptionRow) -> str | None:
        if not row.secret:
            return None
        try:
            value = _stored(view, row.section, row.mask, row.name)
        except CalamariError:
            return uuid4().hex  # the row is still shown, with a tag that no write matches
        return keyed_digest(f"{view.fsid} {digest_of(value)}")

    def select(self, view: ClusterView, rows: Sequence[Any], query: Query) -> Sequence[Any]:
        """`?match=backfill`: options with that in their name, set or not; `?all=true`: all options;
        `?daemon=osd.0`: that daemon's non-default values. `?service=` narrows these to a daemon
        type, `?find=` to those with every word in their name or description."""
        found = self._chosen(view, rows, query)
        if "service" in query:
            service = query["service"][-1]
            found = [row for row in found if service in services_of(row.name, row.services)]
        return _containing(found, query.get("find", [""])[-1])

    def _chosen(self, view: ClusterView, rows: Sequence[Any], query: Query) -> Sequence[Any]:
        if "daemon" in query:
            return _of_daemon(view, query["daemon"][-1])
        if query.get("all", ["false"])[-1].lower() in ("true", "1"):
            return _with_unset(rows, LIBRARY.all(view))
        if "match" not in query:
            return rows
        word = query["match"][-1].lower()
        names = [name for name in LIBRARY.names(view) if word in name]
        options = LIBRARY.options(view, names[:MAX_MATCHES])
        there = [row for row in rows if word in row.name]
        return _with_unset(there, options)


def _with_unset(rows: Sequence[Any], options: Mapping[str, Option]) -> list[Any]:
    """The rows of what is set, and one for each of these options that is not."""
    known = {row.name for row in rows}
    unset = [
        _row(name, None, "", _default(option), "default", option)
        for name, option in options.items()
        if name not in known
    ]
    return sorted([*rows, *unset], key=lambda row: (row.name, row.id))


def _containing(rows: Sequence[Any], text: str) -> Sequence[Any]:
    words = text.casefold().split()
    if not words:
        return rows

    def has_all(row: ConfigOptionRow) -> bool:
        haystack = f"{row.name} {row.description or ''}".casefold()
        return all(word in haystack for word in words)

    return [row for row in rows if has_all(row)]


def _default(option: Option) -> Any:
    """Some options have a different default for daemons."""
    return option.default if option.daemon_default == "" else option.daemon_default


def _dump(view: ClusterView) -> list[dict[str, Any]]:
    (reply,) = view.ask([("config dump", {})])
    return [
        {
            "name": str(entry.get("name", "")),
            "section": str(entry.get("section", "")),
            "mask": str(entry.get("mask") or ""),
            "value": entry.get("value"),
        }
        for entry in reply or []
        if isinstance(entry, dict)
    ]


def _stored(view: ClusterView, section: str | None, mask: str, name: str) -> str | None:
    for entry in _dump(view):
        if (entry["section"], entry["mask"], entry["name"]) == (section, mask, name):
            return text_of(entry["value"])
    return None


def _of_daemon(view: ClusterView, daemon: str) -> list[ConfigOptionRow]:
    target = target_of(daemon)
    if target is None or "." not in daemon or target[1]:
        raise Invalid("Must be the name of a daemon, such as osd.0", field="daemon")
    given = {"who": daemon, "__target__": ["mgr"]}
    (reply,) = view.ask([("config show", given)])
    entries = [entry for entry in reply or [] if isinstance(entry, dict)]
    options = LIBRARY.options(view, [str(entry.get("name")) for entry in entries])
    return [
        _row(name, daemon, "", entry.get("value"), str(entry.get("source")), options.get(name))
        for entry in entries
        for name in [str(entry.get("name"))]
    ]


def _row(
    name: str, section: str | None, mask: str, value: Any, source: str, option: Option | None
) -> ConfigOptionRow:
    secret = is_secret(name, text_of(value))
    return ConfigOptionRow(
        id=_identifier(section or "", mask, name),
        name=name,
        section=section,
        mask=mask,
        value=None if secret and text_of(value) else text_of(value),
        secret=secret,
        source=source,
        default=text_of(_default(option)) if option else None,
        type=option.type if option else None,
        level=option.level if option else None,
        description=option.desc.strip() if option else None,
        can_update_at_runtime=option.can_update_at_runtime if option else None,
        needs_restart=not option.can_update_at_runtime if option else None,
        enum_values=option.enum_values if option else [],
        min=text_of(option.min) or None if option else None,
        max=text_of(option.max) or None if option else None,
        services=option.services if option else [],
        see_also=option.see_also if option else [],
        long_description=option.long_desc.strip() if option else None,
        settable=option.settable if option else None,
    )


def _identifier(section: str, mask: str, name: str) -> str:
    """`osd~class:hdd:osd_recovery_sleep`: `~` stands for a slash, which would split the URL."""
    who = f"{section}/{mask}" if mask else section
    return f"{who}:{name}".replace("/", "~")


def _parts(identifier: str) -> tuple[str, str]:
    who, _, name = identifier.replace("~", "/").rpartition(":")
    return who, name


RESOURCE = ConfigOptionResource()
