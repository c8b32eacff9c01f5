"""Alert mutes."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from calamari_api.resources.alert_mute import AlertMuteRow

from ...base.clock import iso, now
from ...cluster.view import ClusterView
from ...errors import NotFound
from ...persistence import alerts as table
from ...persistence.alerts import Key, Mute, Rule
from ...persistence.store import Store
from .messages import name_of


class Mutes:
    """A mute covers one alert, firing or not, or all alerts of a rule.

    muted → ended   it expires or is unmuted
    ended → gone    AlertWatch has reported the alerts that still fire

    An ended mute is no longer listed, but stays on disk and suppresses events (`is_quiet`). So an
    alert that was never reported gets no recovery event, even across a restart.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self._mutes: dict[Key, Mute] = {}

    def restore(self) -> None:
        self._mutes = {mute.key: mute for mute in self._store.run(table.load_mutes)}

    def listed(self) -> list[Mute]:
        """The newest first."""
        moment = now()
        mutes = [mute for mute in self._mutes.values() if _is_active(mute, moment)]
        return sorted(mutes, key=lambda mute: mute.since, reverse=True)

    def of(self, key: Key, moment: datetime | None = None) -> Mute | None:
        """The alert's own mute, else its rule's."""
        moment = moment or now()
        found = (self._mutes.get(each) for each in (key, _of_rule(key)))
        return next((mute for mute in found if mute and _is_active(mute, moment)), None)

    def is_quiet(self, key: Key) -> bool:
        return key in self._mutes or _of_rule(key) in self._mutes

    def mute(self, key: Key, ttl: int | None, reason: str, user: str) -> Mute:
        """Mute for `ttl` seconds, replacing any earlier mute."""
        since = now()
        until = None if ttl is None else since + timedelta(seconds=ttl)
        rule, fsid, name = key
        mute = Mute(
            rule=rule, fsid=fsid, object=name, until=until, user=user, reason=reason, since=since
        )
        self._save(mute)
        return mute

    def unmute(self, identifier: str) -> None:
        """Raises NotFound."""
        for mute in self.listed():
            if id_of(mute.key) == identifier:
                self._save(replace(mute, until=now()))
                return
        raise NotFound.of("alert_mute", identifier)

    def any_ended(self, moment: datetime) -> bool:
        return any(not _is_active(mute, moment) for mute in self._mutes.values())

    def drop_ended(self, moment: datetime) -> None:
        self._mutes = {key: mute for key, mute in self._mutes.items() if _is_active(mute, moment)}
        self._store.run(table.drop_mutes_until, moment)

    def forget(self, rule: int | None = None, fsid: str | None = None) -> None:
        """Drop from memory the mutes of a rule or cluster that the database has deleted."""
        self._mutes = {
            key: mute for key, mute in self._mutes.items() if key[0] != rule and key[1] != fsid
        }

    def _save(self, mute: Mute) -> None:
        self._store.run(table.save_mute, mute)
        self._mutes[mute.key] = mute


def id_of(key: Key) -> str:
    """`1` for a rule, `1.<fsid>.<object>` for an alert."""
    rule, fsid, name = key
    return f"{rule}.{fsid}.{name}" if fsid else str(rule)


def key_of(identifier: str) -> Key:
    """Raises ValueError for a malformed id."""
    rule, _, rest = identifier.partition(".")
    fsid, _, name = rest.partition(".")
    return int(rule), fsid, name


def row_of(mute: Mute, rule: Rule, view: ClusterView | None) -> AlertMuteRow:
    """`view` is the alert's cluster, or None for the mute of a rule."""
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


def _is_active(mute: Mute, moment: datetime) -> bool:
    return mute.until is None or mute.until > moment
