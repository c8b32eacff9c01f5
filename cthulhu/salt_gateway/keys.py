"""Minion keys, through Salt's own key store. Blocking: called in a thread."""

from __future__ import annotations

import contextlib
import functools
import os
from typing import Any

import salt.exceptions
import salt.key

from calamari_agent.protocol.minion_keys import fingerprint_of

from .errors import Refusal

# Salt's names of the states, and ours.
_STATES = {
    "minions": "accepted",
    "minions_pre": "pre",
    "minions_rejected": "rejected",
    "minions_denied": "denied",
}
_STATUS = {"accepted": "accepted", "pending": "pre", "rejected": "rejected"}
_DIRECTORIES = {"minions": "accepted", "minions_pre": "pending", "minions_rejected": "rejected"}
"""Of a key that is in several, the last one counts, as in Salt."""
LARGEST_KEY = 65536

Rows = list[dict[str, Any]]


class KeyStore:
    def __init__(self, opts: dict[str, Any]) -> None:
        self._opts = opts

    def list(self) -> Rows:
        """`[{"id", "status", "fingerprint", "denied"}]`, fingerprints in SHA-256.

        A minion that has presented several keys is listed once; `denied` holds the fingerprints
        of the other keys.
        """
        with salt.key.get_key(self._opts) as store:
            if self._opts["keys.cache_driver"] == "localfs_key":
                known = _read_files(store.pki_dir)
            else:
                known = store.cache.list_all("keys", include_data=True)
            denied = store.cache.list("denied_keys")
            rows = [_row(store, minion, found, minion in denied) for minion, found in known.items()]
            rows += [_row(store, minion, None, True) for minion in denied if minion not in known]
        return sorted((row for row in rows if row), key=lambda row: str(row["id"]))

    def get(self, minion: str) -> Rows:
        """One minion's row, as in `list`; empty when the minion is unknown."""
        with salt.key.get_key(self._opts) as store:
            row = _row(store, minion, _fetched(store, "keys", minion), True)
        return [row] if row else []

    def set(self, minion: str, status: str, fingerprint: str | None) -> dict[str, str]:
        """Accept or reject a pending key; if `fingerprint` is given, it must match.

        Raises Refusal (`invalid`, `not_found`, `fingerprint_mismatch`, `invalid_transition`).
        """
        if status not in ("accepted", "rejected"):
            raise Refusal("invalid", f"A minion key can be accepted or rejected, not {status!r}")
        with salt.key.get_key(self._opts) as store:
            current, public = self._find(store, minion)
            if fingerprint is not None and _fingerprint(public) != _normal(fingerprint):
                raise Refusal(
                    "fingerprint_mismatch",
                    f"The key of {minion} has fingerprint {_fingerprint(public)}, "
                    f"not {fingerprint}",
                )
            if current != "minions_pre":
                raise Refusal(
                    "invalid_transition",
                    f"Transition {_STATES[current]}->{status} is invalid",
                )
            # By dictionary: as a pattern, an id could match others
            change = store.accept if status == "accepted" else store.reject
            change(match_dict={"minions_pre": [minion]})
            # Salt removes the key, then rewrites it: a login in between makes it pending again
            if self._find(store, minion) == (current, public):
                change(match_dict={"minions_pre": [minion]})
            after, _ = self._find(store, minion)
            if _STATES[after] != status:
                raise Refusal("not_found", f"The key of {minion} could not be {status}")
        return {"id": minion, "status": status}

    def delete(self, minion: str) -> dict[str, str]:
        """Delete every key of a minion. Raises Refusal (`not_found`)."""
        with salt.key.get_key(self._opts) as store:
            states = _states(store, minion)
            if not states:
                raise Refusal("not_found", f"No key of {minion!r} is known")
            store.delete_key(match_dict=states)
        return {}

    @staticmethod
    def _find(store: Any, minion: str) -> tuple[str, str]:
        states = _states(store, minion)
        for state in ("minions_pre", "minions", "minions_rejected"):
            if state in states:
                return state, str(store.cache.fetch("keys", minion)["pub"])
        if "minions_denied" in states:
            return "minions_denied", str(store.cache.fetch("denied_keys", minion)[0])
        raise Refusal("not_found", f"No key of {minion!r} is known")


def _read_files(pki_dir: str) -> dict[str, dict[str, str]]:
    """What Salt's `list_all` returns, without resolving each path twice. The files are read at
    each call: salt-key, salt-master and a restore change them without telling us."""
    known = {}
    for name, state in _DIRECTORIES.items():
        with contextlib.suppress(FileNotFoundError), os.scandir(f"{pki_dir}/{name}") as entries:
            for entry in entries:
                is_id = not entry.name.startswith(".") and "\\" not in entry.name
                if is_id and entry.is_file(follow_symlinks=False):
                    try:
                        known[entry.name] = {"state": state, "pub": _text_of(entry.path)}
                    except FileNotFoundError:
                        continue  # it has just been moved or deleted
    return known


def _text_of(path: str) -> str:
    descriptor = os.open(path, os.O_RDONLY)  # `open` takes three times as long
    try:
        return os.read(descriptor, LARGEST_KEY).decode(errors="replace")
    finally:
        os.close(descriptor)


def _states(store: Any, minion: str) -> dict[str, list[str]]:
    """Where this minion's keys are, by salt's name of the state."""
    try:
        found: dict[str, list[str]] = store.list_match([minion])
    except salt.exceptions.SaltCacheError:  # not a minion's id at all
        return {}
    return found


def _fetched(store: Any, bank: str, minion: str) -> Any:
    try:
        return store.cache.fetch(bank, minion)
    except salt.exceptions.SaltCacheError:
        return None


def _row(store: Any, minion: str, found: Any, denied: bool) -> dict[str, Any] | None:
    """`found`: salt's entry of its accepted, pending or rejected key. None when there is no key."""
    others = (_fetched(store, "denied_keys", minion) if denied else None) or []
    fingerprints = [_fingerprint(public) for public in others]
    if not found and not fingerprints:
        return None
    return {
        "id": minion,
        "status": _STATUS[found["state"]] if found else "denied",
        "fingerprint": _fingerprint(found["pub"]) if found else fingerprints[0],
        "denied": fingerprints,
    }


_fingerprint = functools.lru_cache(maxsize=16384)(fingerprint_of)


def _normal(fingerprint: str) -> str:
    """Normalize to `ab:cd…`."""
    digits = fingerprint.lower().replace(":", "").strip()
    return ":".join(digits[start : start + 2] for start in range(0, len(digits), 2))
