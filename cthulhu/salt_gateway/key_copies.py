"""Copies accepted and rejected minion keys between the masters of the active and the standby
server. Blocking: called in a thread."""

from __future__ import annotations

from typing import Any

import salt.key
import salt.utils.verify

from .errors import Refusal

_DIRECTORIES = {"accepted": "minions", "rejected": "minions_rejected"}

Keys = dict[str, list[str]]
"""Minion id to status and public key."""


def export_keys(opts: dict[str, Any], minion: str | None) -> Keys:
    """Of one minion, or of all."""
    with salt.key.get_key(opts) as store:
        if minion is None:
            found = store.cache.list_all("keys", include_data=True)
        else:
            is_valid = salt.utils.verify.valid_id(opts, minion)
            found = {minion: store.cache.fetch("keys", minion)} if is_valid else {}
    return {
        name: [key["state"], key["pub"]]
        for name, key in found.items()
        if key and key["state"] in _DIRECTORIES
    }


def import_keys(opts: dict[str, Any], wanted: Keys) -> dict[str, int]:
    """Make these the only accepted and rejected keys. Raises Refusal (`invalid`)."""
    for minion, key in wanted.items():
        if not salt.utils.verify.valid_id(opts, minion) or key[0] not in _DIRECTORIES:
            raise Refusal("invalid", f"The key of {minion!r} is not valid")
    present = export_keys(opts, None)
    obsolete: dict[str, list[str]] = {}
    for minion, key in present.items():
        if wanted.get(minion) != key:
            obsolete.setdefault(_DIRECTORIES[key[0]], []).append(minion)
    new = {minion: key for minion, key in wanted.items() if present.get(minion) != key}
    with salt.key.get_key(opts) as store:
        if obsolete:
            store.delete_key(match_dict=obsolete)  # it also has the master rotate its AES key
        for minion, (status, public) in new.items():
            store.cache.store("keys", minion, {"state": status, "pub": public})
    return {"written": len(new)}
