"""Asks an LDAP directory. libldap blocks in C, so it runs in threads that serve nothing else."""

from __future__ import annotations

import errno
import os
import socket
import ssl
import sys
import time
import unicodedata
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache
from typing import Any, Final, TypeVar
from urllib.parse import urlsplit
from uuid import UUID

from gevent.threadpool import ThreadPool

from calamari_agent.protocol.distributions import install_command

from .identity import Identity, Unavailable, bare_name, normalized_name, waiting_for
from .options import LDAP, LdapOptions, is_loopback

try:
    import ldap
    from ldap.dn import is_dn, str2dn
    from ldap.filter import escape_filter_chars as escaped
except ImportError as error:
    raise Unavailable(
        f"[ldap] needs python-ldap ({error}). For `make serve` with the system's Python: "
        f"{install_command('python3-ldap')}. Otherwise install gcc and the headers of Python, "
        f"OpenLDAP and SASL, and run `{sys.executable} -m pip install python-ldap`"
    ) from error

T = TypeVar("T")
Entry = tuple[str, dict[str, list[bytes]]]
"""A DN, and the values of each attribute by its name in lower case."""

THREADS: Final = 8
STATE: Final = ("userAccountControl", "accountExpires", "pwdAccountLockedTime", "nsAccountLock")
ACCOUNT_DISABLED: Final = 0x2
SECURITY_GROUP: Final = 0x80000000
SECONDS_FROM_1601_TO_1970: Final = 11_644_473_600
LOCKED_BY_ADMINISTRATOR: Final = "000001010000Z"
"""Any other time is a lock after wrong passwords, which anybody can bring about."""
WRONG_PASSWORD: Final = (
    ldap.INVALID_CREDENTIALS,
    ldap.INAPPROPRIATE_AUTH,
    ldap.UNWILLING_TO_PERFORM,
    ldap.CONSTRAINT_VIOLATION,
)
_VERSION: Final = ldap.get_option(ldap.OPT_API_INFO)["vendor_version"]
HANDSHAKE_CAN_HANG: Final = _VERSION < 20609
"""libldap before 2.6.9 waits for ever for a stalled TLS handshake. Its asynchronous mode prevents
that for StartTLS, but not in every version for ldaps, which `_require_tls_answer` therefore tests."""

_last_failure: dict[str, float] = {}
"""By URL: a server that hangs is not the first to be asked again."""


@cache
def _threads() -> ThreadPool:
    return ThreadPool(THREADS)


def ask(options: LdapOptions, question: Callable[[Directory], T], only: str = "") -> T:
    """The answer of the first server that has one, or of `only`. Raises Unavailable."""
    if wrong := _not_dns(options):
        raise Unavailable(*wrong)
    urls = [only] if only else sorted(options.urls, key=lambda url: _last_failure.get(url, 0))
    reasons: list[str] = []
    for url in urls:
        try:
            with waiting_for(url, 2 * options.timeout):
                if HANDSHAKE_CAN_HANG and _is_ldaps(url):
                    _require_tls_answer(url, options.timeout)
                answer = _threads().apply(Directory(options, url).answer, (question,))
            if not isinstance(answer, Unavailable):
                return answer  # type: ignore[no-any-return]
            reasons.extend(answer.args)
        except Unavailable as error:
            reasons.extend(error.args)
        _last_failure[url] = time.monotonic()
    raise Unavailable(*reasons)


def _is_ldaps(url: str) -> bool:
    return url.lower().startswith("ldaps:")


def _require_tls_answer(url: str, seconds: float) -> None:
    """Raise Unavailable if the server's TLS handshake stalls, which would block a thread for ever.

    This connection carries no LDAP. libldap checks the certificate later, and reports other errors.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with suppress(OSError, ValueError):
        parts = urlsplit(url)
        try:
            with socket.create_connection((parts.hostname, parts.port or 636), seconds) as plain:
                context.wrap_socket(plain, server_hostname=parts.hostname).close()
        except TimeoutError:
            raise Unavailable(f"{url} did not answer within {seconds:g} s") from None


def _not_dns(options: LdapOptions) -> list[str]:
    named = [("user_base", options.user_base), ("group_base", options.group_base)]
    named += [("roles", group) for _, group in options.roles]
    return [
        f"[ldap] {key}: {dn!r} is not a DN like cn=admins,dc=example,dc=com"
        for key, dn in named
        if not is_dn(dn)
    ]


def _comparable(dn: str) -> object:
    """Capitals, spaces after commas and the style of escapes do not tell DNs apart."""
    return tuple(
        frozenset((name.lower(), value.lower()) for name, value, _ in part) for part in str2dn(dn)
    )


def _loose(dn: str) -> object:
    """It also drops what only some directories ignore, such as a second space in a row."""
    return tuple(
        frozenset(
            (name.lower(), *unicodedata.normalize("NFKC", value).casefold().split())
            for name, value, _ in part
        )
        for part in str2dn(dn)
    )


def _is_distribution_group(entry: Entry) -> bool:
    return any(not int(flags) & SECURITY_GROUP for flags in _texts(entry, "groupType"))


def _texts(entry: Entry, attribute: str) -> list[str]:
    return [value.decode(errors="replace") for value in entry[1].get(attribute.lower(), [])]


class Directory:
    """One connection to one server, for one question."""

    def __init__(self, options: LdapOptions, url: str) -> None:
        self._options = options
        self._url = url
        self._is_guid = options.id_attribute.lower() == "objectguid"
        # Not in the thread: it takes a lock of the module, which gevent has patched.
        with self._step("url"):
            self._link: Any = ldap.initialize(url)

    def answer(self, question: Callable[[Directory], T]) -> T | Unavailable:
        """The error is returned, since the pool would print what is raised."""
        try:
            self._connect()
            return question(self)
        except Unavailable as error:
            return error
        finally:
            with suppress(ldap.LDAPError):
                self._link.unbind_s()

    def log_in(self, name: str, password: str) -> Identity | None:
        # To LDAP, a bind without a password is an anonymous one, and succeeds.
        entry = self._named(name) if password else None
        if entry is None:
            return None
        with self._step("the user's bind"):
            try:
                self._link.simple_bind_s(entry[0], password)
            except WRONG_PASSWORD:
                return None
        self._bind()
        return self._identity(entry)

    def by_name(self, name: str) -> Identity | None:
        entry = self._named(name)
        return self._identity(entry) if entry else None

    def by_subject(self, subject: str) -> Identity | None:
        """None: the account is closed."""
        value = escaped(subject)
        if self._is_guid:
            with suppress(ValueError):  # stored when id_attribute was another
                value = "".join(f"\\{byte:02x}" for byte in UUID(subject).bytes_le)
        entries = self._users(f"({self._options.id_attribute}={value})")
        return self._identity(entries[0]) if len(entries) == 1 else None

    def problems(self) -> list[str]:
        """For `calamari-ctl sso check`."""
        checks: list[Callable[[], object]] = [
            self._any_user,
            lambda: self._search("group_base", self._options.group_base, "(cn=-)"),
            *(self._group_check(group) for _, group in self._options.roles),
        ]
        found: list[str] = []
        for check in checks:
            try:
                check()
            except Unavailable as error:
                found.extend(error.args)
        return found

    def _group_check(self, group: str) -> Callable[[], None]:
        def check() -> None:
            inner: Any = _loose(group)
            outer: Any = _loose(self._options.group_base)
            if inner[-len(outer) :] != outer:
                raise Unavailable(f"[ldap] roles: {group} is not below group_base")
            with self._step(f"roles: {group}"):
                self._link.search_s(group, ldap.SCOPE_BASE, attrlist=["1.1"])

        return check

    def _any_user(self) -> None:
        options = self._options
        wanted = self._user_filter(f"({options.name_attribute}=*)")
        with self._step("user_base or user_filter"):
            search = self._link.search_ext(
                options.user_base, ldap.SCOPE_SUBTREE, wanted, self._attributes(), sizelimit=1
            )
            kind = None
            while kind not in (ldap.RES_SEARCH_ENTRY, ldap.RES_SEARCH_RESULT):
                kind, found = self._link.result(search, all=0, timeout=options.timeout)
            self._link.abandon(search)
        if not found:
            raise Unavailable(f"{self._url}: no entry below user_base matches {wanted}")
        self._identity(_entries(found)[0])

    def _connect(self) -> None:
        options, link = self._options, self._link
        link.timeout = options.timeout
        with self._step("connecting"):
            # Following a referral would bind anonymously to a server that nobody has named.
            link.set_option(ldap.OPT_REFERRALS, 0)
            link.set_option(ldap.OPT_NETWORK_TIMEOUT, options.timeout)
            link.set_option(ldap.OPT_TIMEOUT, options.timeout)
            is_ldaps = _is_ldaps(self._url)
            if is_ldaps or options.ca_file or not is_loopback(self._url):
                self._use_tls(is_ldaps)
        self._bind()

    def _use_tls(self, is_ldaps: bool) -> None:
        link, authorities = self._link, self._options.authorities
        link.set_option(ldap.OPT_X_TLS_REQUIRE_CERT, ldap.OPT_X_TLS_DEMAND)
        if authorities:
            link.set_option(ldap.OPT_X_TLS_CACERTFILE, authorities)
        try:
            link.set_option(ldap.OPT_X_TLS_NEWCTX, 0)
        except ValueError as error:
            raise Unavailable(f"[ldap] ca_file: cannot use {authorities}") from error
        if not is_ldaps:
            # In asynchronous mode StartTLS would not wait for the connection, so this opens it.
            try:
                link.search_s("", ldap.SCOPE_BASE, attrlist=["1.1"])
            except (ldap.SERVER_DOWN, ldap.TIMEOUT):
                raise
            except ldap.LDAPError:
                pass
            if HANDSHAKE_CAN_HANG:
                link.set_option(ldap.OPT_CONNECT_ASYNC, ldap.OPT_ON)
                os.set_blocking(link.fileno(), False)
            with self._step("StartTLS"):
                self._start_tls()

    def _start_tls(self) -> None:
        """slapd counts the search before as outstanding for a moment after it has answered it."""
        deadline = time.monotonic() + min(self._options.timeout, 2)
        while time.monotonic() < deadline:
            with suppress(ldap.OPERATIONS_ERROR):
                self._link.start_tls_s()
                return
            time.sleep(0.02)
        self._link.start_tls_s()

    def _bind(self) -> None:
        with self._step("binding as bind_dn" if self._options.bind_dn else "binding anonymously"):
            self._link.simple_bind_s(self._options.bind_dn, self._options.bind_password)

    def _named(self, typed: str) -> Entry | None:
        name = normalized_name(typed)
        # Python's lower case of `İ` is not the directory's.
        spellings = {name, bare_name(typed)}
        attributes = [self._options.name_attribute]
        if self._options.active_directory:
            attributes.append("userPrincipalName")
        any_of = "".join(f"({it}={escaped(one)})" for it in attributes for one in spellings)
        # Directories also match other spellings, and each would have its own count of failures.
        entries = [
            entry
            for entry in self._users(f"(|{any_of})")
            if any(normalized_name(text) == name for it in attributes for text in _texts(entry, it))
        ]
        return entries[0] if len(entries) == 1 else None

    def _user_filter(self, condition: str) -> str:
        is_ad = self._options.active_directory
        people = "(objectClass=user)(!(objectClass=computer))" if is_ad else ""
        return f"(&{condition}{people}{self._options.user_filter})"

    def _attributes(self) -> list[str]:
        options = self._options
        return [options.name_attribute, options.id_attribute, "userPrincipalName", "mail", *STATE]

    def _users(self, condition: str) -> list[Entry]:
        wanted = self._user_filter(condition)
        return self._search(
            "user_base or user_filter", self._options.user_base, wanted, self._attributes()
        )

    def _identity(self, entry: Entry) -> Identity | None:
        if self._is_closed(entry):
            return None
        options = self._options
        subject = self._required(entry, options.id_attribute)
        name = self._required(entry, options.name_attribute).decode(errors="replace")
        try:
            text = str(UUID(bytes_le=subject)) if self._is_guid else subject.decode()
        except ValueError as error:
            raise Unavailable(f"[ldap] id_attribute of {entry[0]} is no text or GUID") from error
        groups = self._groups(entry[0], name)
        email = next(iter(_texts(entry, "mail")), "")
        role = next((role for role, group in options.roles if self._is_among(group, groups)), None)
        return Identity(LDAP, "", text, name, email, groups, role)

    def _is_among(self, written: str, groups: tuple[str, ...]) -> bool:
        """The directory decides whether a similar spelling names the same group."""
        wanted = _loose(written)
        similar = {_comparable(group) for group in groups if _loose(group) == wanted}
        if similar and _comparable(written) not in similar:
            with self._step(f"roles: {written}"), suppress(ldap.NO_SUCH_OBJECT):
                found = self._link.search_s(written, ldap.SCOPE_BASE, attrlist=["1.1"])
                return any(_comparable(dn) in similar for dn, _ in _entries(found))
        return _comparable(written) in similar

    def _required(self, entry: Entry, attribute: str) -> bytes:
        if values := entry[1].get(attribute.lower()):
            return values[0]
        raise Unavailable(f"{self._url}: {entry[0]} has no {attribute} that bind_dn may read")

    def _is_closed(self, entry: Entry) -> bool:
        if not self._options.active_directory:
            locked = [text.lower() for text in _texts(entry, "nsAccountLock")] == ["true"]
            return locked or LOCKED_BY_ADMINISTRATOR in _texts(entry, "pwdAccountLockedTime")
        if int(self._required(entry, "userAccountControl")) & ACCOUNT_DISABLED:
            return True
        # In units of 100 ns; 0 is never
        expires = int(next(iter(_texts(entry, "accountExpires")), "0"))
        return expires > 0 and expires / 10**7 - SECONDS_FROM_1601_TO_1970 < time.time()

    def _groups(self, dn: str, name: str) -> tuple[str, ...]:
        """With the groups that contain them, to any depth.

        Whoever manages a mail list can add members. So a distribution group of Active Directory
        counts only where `roles` names it, and never leads to another group.
        """
        named = {_loose(group) for _, group in self._options.roles}
        is_ad = self._options.active_directory
        attributes = ("member",) if is_ad else ("member", "uniqueMember")
        by_name = "" if is_ad else f"(memberUid={escaped(name)})"
        found: set[str] = set()
        members = {dn}
        while members:
            any_of = "".join(f"({it}={escaped(one)})" for one in members for it in attributes)
            wanted, read = f"(|{any_of}{by_name})", ["groupType"] if is_ad else None
            groups = self._search("group_base", self._options.group_base, wanted, read)
            lists = {entry[0] for entry in groups if _is_distribution_group(entry)}
            members = {group for group, _ in groups} - lists - found
            found |= members | {group for group in lists if _loose(group) in named}
        return tuple(sorted(found))

    def _search(
        self, key: str, base: str, wanted: str, attributes: list[str] | None = None
    ) -> list[Entry]:
        with self._step(key):
            # 1.1 is LDAP's word for no attribute
            found = self._link.search_s(base, ldap.SCOPE_SUBTREE, wanted, attributes or ["1.1"])
        return _entries(found)

    @contextmanager
    def _step(self, what: str) -> Iterator[None]:
        try:
            yield
        except ldap.LDAPError as error:
            said = error.args[0] if error.args and isinstance(error.args[0], dict) else {}
            if isinstance(error, ldap.TIMEOUT) or said.get("errno") == errno.ETIMEDOUT:
                seconds = self._options.timeout
                raise Unavailable(f"{self._url} did not answer within {seconds:g} s") from error
            reason = ", ".join(str(said[key]).strip() for key in ("desc", "info") if said.get(key))
            # libldap with GnuTLS has no words for a certificate that it refuses
            reason = reason.replace(
                "(unknown error code)", "its certificate is not for this name or not from ca_file"
            )
            raise Unavailable(f"{self._url}: {what}: {reason or error}") from error


def _entries(found: list[Any]) -> list[Entry]:
    """Without the referrals, which have no DN."""
    return [
        (dn, {name.lower(): values for name, values in attributes.items()})
        for dn, attributes in found
        if dn is not None
    ]
