"""The typed confirmation for deleting a pool, a file system, a subvolume or a bucket."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.common import Deletion

from ..errors import Conflict, listed

_UNITS = ("bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB")


class ConfirmationRequired(Conflict):
    code, title = "confirmation_required", "Confirmation required"


def deletion_of(
    name: str, used_bytes: int | None, entries: int | None, clients: Sequence[str] | None
) -> Deletion:
    """What is not known counts as data and as clients."""
    known = None if clients is None else list(clients)
    if (used_bytes, entries, known) == (0, 0, []):
        return Deletion(0, 0, [], None)
    size = "unknown size" if used_bytes is None else rounded_size(used_bytes)
    count = "unknown" if known is None else len(known)
    sentence = f"delete {name} with {size} and {count} client{'' if count == 1 else 's'}"
    return Deletion(used_bytes, entries, known, " ".join(sentence.split()))


def require_confirmed(deletion: Deletion, typed: object, unknown: str = "") -> None:
    """Raises ConfirmationRequired unless `typed` names the present size and number of clients.
    `unknown` says why these are not known."""
    if deletion.confirm is None or " ".join(str(typed or "").split()) == deletion.confirm:
        return
    why = "The confirmation does not match the present state" if typed else "It cannot be undone"
    users = f" Clients: {listed(deletion.clients, 5)}." if deletion.clients else ""
    users += f" Its clients are not known: {unknown}." if unknown else ""
    raise ConfirmationRequired(
        f"{why}.{users} To delete it with all data, confirm with: {deletion.confirm}",
        field="confirm",
    )


def rounded_size(size: int) -> str:
    """Two significant digits, so that a confirmation outlasts a slow writer."""
    power = min(max(size.bit_length() - 1, 0) // 10, len(_UNITS) - 1)
    return f"{float(f'{size / 1024**power:.2g}'):g} {_UNITS[power]}"
