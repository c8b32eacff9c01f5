"""Mutes: of which alerts nobody is told, why, and until when."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

import msgspec

from ..clock import iso, now
from ..cluster.view import ClusterView
from ..errors import NotFound
from ..formats import Time
from ..persistence import alerts as table
from ..persistence.alerts import Key, Mute, Rule
from ..persistence.store import Store
from .words import name_of


class AlertMuteRow(msgspec.Struct):
    """Why nobody is told of an alert, or of any by a rule, and until when."""

    id: str
    """That of the alert_rule, or of the alert"""
    rule: int
    """Id of the alert_rule"""
    name: str
    """Of the rule"""
    fsid: str | None
    """null: all alerts of the rule"""
    object: str | None
    """Id of the OSD or pool, FQDN of the host, fsid"""
    object_name: str | None
    """What people call it"""
    until: Time | None
    """null: until it is unmuted"""
    user: str
    """Who muted it"""
    reason: str
    since: Time


class Mutes:
    """A mute is of one alert, whether it fires or not, or of all by a rule.

    muted → ended   its time is over, or somebody unmutes it
    ended → gone    AlertWatch has told of what fires still

    One that has ended is shown no more, but still is on disk and counts for what is told
    (`is_quiet`): so nobody hears of the end of what he was not told of, and a restart between the
    two forgets nothing.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self._mutes: dict[Key, Mute] = {}

    def restore(self) -> None:
        self._mutes = {mute.key: mute for mute in self._store.run(table.load_mutes)}

    def listed(self) -> list[Mute]:
        """The newest first."""
        moment = now()
        mutes = [mute for mute in self._mutes.values() if _lasts(mute, moment)]
        return sorted(mutes, key=lambda mute: mute.since, reverse=True)

    def of(self, key: Key, moment: datetime | None = None) -> Mute | None:
        """Of the alert itself, or else of its rule."""
        moment = moment or now()
        found = (self._mutes.get(each) for each in (key, _of_rule(key)))
        return next((mute for mute in found if mute and _lasts(mute, moment)), None)

    def is_quiet(self, key: Key) -> bool:
        return key in self._mutes or _of_rule(key) in self._mutes

    def mute(self, key: Key, ttl: int | None, reason: str, user: str) -> Mute:
        """For `ttl` seconds, in place of the mute that there was."""
        since = now()
        until = None if ttl is None else since + timedelta(seconds=ttl)
        rule, fsid, name = key
        mute = Mute(
            rule=rule, fsid=fsid, object=name, until=until, user=user, reason=reason, since=since
        )
        self._keep(mute)
        return mute

    def unmute(self, identifier: str) -> None:
        """Raises NotFound."""
        for mute in self.listed():
            if id_of(mute.key) == identifier:
                self._keep(replace(mute, until=now()))
                return
        raise NotFound.of("alert_mute", identifier)

    def has_ended(self, moment: datetime) -> bool:
        """Any of them."""
        return any(not _lasts(mute, moment) for mute in self._mutes.values())

    def drop_ended(self, moment: datetime) -> None:
        """Those that ended by then."""
        self._mutes = {key: mute for key, mute in self._mutes.items() if _lasts(mute, moment)}
        self._store.run(table.drop_mutes_until, moment)

    def forget(self, rule: int | None = None, fsid: str | None = None) -> None:
        """Those of a rule or a cluster that the database has forgotten."""
        self._mutes = {
            key: mute for key, mute in self._mutes.items() if key[0] != rule and key[1] != fsid
        }

    def _keep(self, mute: Mute) -> None:
        self._store.run(table.save_mute, mute)
        self._mutes[mute.key] = mute


def id_of(key: Key) -> str:
    """`1` of a rule, `1.<fsid>.<object>` of an alert."""
    rule, fsid, name = key
    return f"{rule}.{fsid}.{name}" if fsid else str(rule)


def key_of(identifier: str) -> Key:
    """Raises ValueError for what cannot be an id."""
    rule, _, rest = identifier.partition(".")
    fsid, _, name = rest.partition(".")
    return int(rule), fsid, name


def row_of(mute: Mute, rule: Rule, view: ClusterView | None) -> AlertMuteRow:
    """`view` of the alert's cluster; None for a rule's."""
    return AlertMuteRow(
        id=id_of(mute.key),
        rule=rule.id,
        name=rule.name,
        fsid=mute.fsid or None,
        object=mute.object or None,
        object_name=name_of(rule.scope, mute.object, view) if view else None,
        until=iso(mute.until),
        user=mute.user,
        reason=mute.reason,
        since=iso(mute.since),
    )


def _of_rule(key: Key) -> Key:
    return key[0], "", ""


def _lasts(mute: Mute, moment: datetime) -> bool:
    return mute.until is None or mute.until > moment
