"""What a provider says about a person, and the two ways in which a login fails."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from django.db import connection


@dataclass(frozen=True)
class Identity:
    source: str
    issuer: str
    subject: str
    """Identifies the person within `source` and `issuer`; names and addresses do not."""
    name: str
    email: str
    groups: tuple[str, ...]
    role: str | None
    """The name of the role that the groups map to."""
    credential: str = field(default="", repr=False)
    """What the provider needs to be asked again, encrypted."""
    login_expires: float | None = None
    """The Unix time from which only another login confirms the account."""
    groups_problem: str = ""
    """Why the groups could not be read."""


class Refused(Exception):
    """The answer is no."""

    def __init__(self, code: str, reason: str, name: str = "") -> None:
        super().__init__(reason)
        self.code = code
        self.name = name


class Unavailable(Exception):
    """The answer is not known. Each argument is a reason, for the operator only."""

    def __str__(self) -> str:
        return "; ".join(self.args)


def bare_name(typed: str) -> str:
    """Without `DOMAIN\\`."""
    return unicodedata.normalize("NFC", typed).rpartition("\\")[2].strip()


def normalized_name(typed: str) -> str:
    """One spelling of a name in the directory, for which wrong passwords are counted."""
    return bare_name(typed).lower()


@contextmanager
def waiting_for(provider: str, seconds: float) -> Iterator[None]:
    """Bound a whole exchange: a time-out for each read does not end a reply that trickles."""
    import gevent

    # Logins that pile up must not use up PostgreSQL's connections.
    if not connection.in_atomic_block:
        connection.close()
    with gevent.Timeout(seconds) as limit:
        try:
            yield
        except gevent.Timeout as error:
            if error is not limit:
                raise
            raise Unavailable(f"{provider} did not answer within {seconds:g} s") from None
