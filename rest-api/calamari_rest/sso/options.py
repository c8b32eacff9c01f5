"""The sections [ldap] and [oidc] of calamari.conf.

They are checked on use: a mistake in them stops single sign-on, but no process and no local user.
"""

from __future__ import annotations

import ipaddress
import re
import ssl
from collections.abc import Iterable
from pathlib import Path
from typing import Final
from urllib.parse import parse_qsl, urlsplit

from django.conf import settings

from .identity import Unavailable

LDAP: Final = "ldap"
OIDC: Final = "oidc"
YEAR: Final = 365 * 24 * 3600
GOOGLE: Final = "https://accounts.google.com"
AUTHENTIK_PATH: Final = "/application/o/"
OWN_PARAMETERS: Final = re.compile(
    r"client_id|code_.*|nonce|redirect_uri|response_.*|scope|state|url"
)


def configured() -> list[str]:
    return [source for source in (LDAP, OIDC) if settings.CALAMARI_SIGN_ON.get(source)]


def is_loopback(url: str) -> bool:
    host = urlsplit(url).hostname or ""
    try:
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def is_protected(url: str) -> bool:
    """Whether secrets may be sent to this HTTP address."""
    scheme = urlsplit(url).scheme
    return scheme == "https" or (scheme == "http" and is_loopback(url))


class Section:
    """Reads values, and collects all problems."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._unread: dict[str, str] = dict(settings.CALAMARI_SIGN_ON.get(name, {}))
        # Without the line's text, which may be a secret
        self._problems = [
            f"[{name}] line {number} is not KEY = VALUE (the lines of `roles` must be indented)"
            for section, number in settings.CONFIG.sign_on_bad_lines
            if section == name
        ]

    def complain(self, key: str, problem: str) -> None:
        self._problems.append(f"[{self._name}] {key} {problem}")

    def verbatim(self, key: str, required: bool = False) -> str:
        """For values in which `#` and `;` do not begin a comment."""
        value = self._unread.pop(key, "").strip()
        if required and not value:
            self.complain(key, "is missing")
        return value

    def text(self, key: str, default: str = "", required: bool = False) -> str:
        value = re.sub(r"(^|\s)[#;].*", "", self.verbatim(key)).strip() or default
        if required and not value:
            self.complain(key, "is missing")
        return value

    def seconds(self, key: str, default: float) -> float:
        raw = self.text(key)
        if not raw:
            return default
        if re.fullmatch(r"[0-9]+(\.[0-9]+)?", raw) and 0 < float(raw) <= YEAR:
            return float(raw)
        self.complain(key, f"= {raw!r} is not a number of seconds above 0 and up to a year")
        return default

    def boolean(self, key: str) -> bool:
        raw = self.text(key, "false").lower()
        if raw not in ("true", "yes", "on", "1", "false", "no", "off", "0"):
            self.complain(key, f"= {raw!r} is not true or false")
        return raw in ("true", "yes", "on", "1")

    def attribute(self, key: str, default: str) -> str:
        name = self.text(key, default)
        if not re.fullmatch(r"[A-Za-z][A-Za-z0-9-]*", name):
            self.complain(key, f"= {name!r} is not the name of an attribute")
        return name

    def urls(self, key: str, schemes: tuple[str, str]) -> tuple[str, ...]:
        urls = tuple(self.text(key, required=True).replace(",", " ").split())
        valid = tuple(url for url in urls if _is_url(url, schemes))
        for url in urls:
            if url not in valid:
                self.complain(key, f"= {url!r} is not like {schemes[0]}://host[:port]")
        return valid

    def file(self, key: str) -> tuple[str, str]:
        """Its path and its text."""
        path = self.text(key)
        if not path:
            return "", ""
        if not Path(path).is_absolute():
            self.complain(key, f"= {path} is not an absolute path")
            return "", ""
        try:
            return path, Path(path).read_text(encoding="utf-8-sig")
        except (OSError, UnicodeDecodeError) as error:
            self.complain(key, f"= {path} cannot be read: {getattr(error, 'strerror', 'no text')}")
            return "", ""

    def secret(self, key: str) -> tuple[str, Path | None]:
        """From `key` or `key`_file; and the file that holds it."""
        written = self.verbatim(key)
        path, text = self.file(f"{key}_file")
        if not path:
            return written, settings.CONFIG.path if written else None
        if written:
            self.complain(key, f"and {key}_file are both set")
        if not text.strip():
            self.complain(f"{key}_file", f"= {path} is empty")
        return text.rstrip("\r\n"), Path(path)

    def parameters(self, key: str) -> dict[str, str]:
        """Of a URL's query."""
        try:
            query = "&".join(self.text(key).split())
            found = dict(parse_qsl(query, keep_blank_values=True, strict_parsing=True))
        except ValueError:
            self.complain(key, "is not like name=value name=value")
            return {}
        for name in filter(OWN_PARAMETERS.fullmatch, found):
            self.complain(key, f"must not set {name}")
        return found

    def roles(self) -> tuple[tuple[str, str], ...]:
        pairs = []
        for line in filter(None, self.verbatim("roles", required=True).splitlines()):
            if found := re.fullmatch(r"([^=]+?)\s*=\s*(\S.*)", line):
                pairs.append((found[1], found[2]))
            else:
                self.complain("roles", f"has the line {line!r}, which is not ROLE = GROUP")
        return tuple(pairs)

    def finish(self) -> None:
        """Raises Unavailable. Unknown keys count: a misspelt filter would admit too many."""
        for key in self._unread:
            self.complain(key, "is unknown (the lines of `roles` must be indented)")
        if self._problems:
            raise Unavailable(*self._problems)


def _is_url(url: str, schemes: tuple[str, str]) -> bool:
    try:
        parts = urlsplit(url)
        return parts.scheme in schemes and bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False


class Options:
    """What both sections have. Raises Unavailable."""

    secret_file: Path | None

    def __init__(self, section: Section) -> None:
        self.roles = section.roles()
        self.timeout = section.seconds("timeout_seconds", 5)
        self.recheck = section.seconds("recheck_seconds", 300)
        self.grace = section.seconds("grace_seconds", 3600)
        self.ca_file, certificates = section.file("ca_file")
        if self.ca_file and "-----BEGIN CERTIFICATE-----" not in certificates:
            section.complain("ca_file", f"= {self.ca_file} holds no certificate in PEM format")

    @property
    def authorities(self) -> str | None:
        """The file of the certificates to trust: the system's by default."""
        return self.ca_file or ssl.get_default_verify_paths().cafile

    def role_for(self, groups: Iterable[str]) -> str | None:
        """The first line that names one of the groups wins."""
        held = set(groups)
        return next((role for role, group in self.roles if group in held), None)


class LdapOptions(Options):
    def __init__(self) -> None:
        section = Section(LDAP)
        super().__init__(section)
        self.urls = section.urls("url", ("ldaps", "ldap"))
        self.active_directory = is_ad = section.boolean("active_directory")
        self.bind_dn = section.verbatim("bind_dn")
        self.bind_password, self.secret_file = section.secret("bind_password")
        if bool(self.bind_dn) != bool(self.bind_password):
            section.complain("bind_dn", "and bind_password (or bind_password_file) go together")
        self.user_base = section.verbatim("user_base", required=True)
        domain = re.search(r"(?:^|,)\s*(dc\s*=.*)", self.user_base, re.IGNORECASE)
        self.group_base = section.verbatim("group_base") or (
            domain[1] if domain else self.user_base
        )
        written = section.verbatim("user_filter")
        self.user_filter = f"({written})" if written and written[0] != "(" else written
        self.name_attribute = section.attribute(
            "name_attribute", "sAMAccountName" if is_ad else "uid"
        )
        self.id_attribute = section.attribute(
            "id_attribute", "objectGUID" if is_ad else "entryUUID"
        )
        section.finish()


class OidcOptions(Options):
    def __init__(self) -> None:
        section = Section(OIDC)
        super().__init__(section)
        self.issuer, *more = section.urls("issuer", ("https", "http")) or ("",)
        if more:
            section.complain("issuer", "must be one address")
        if self.issuer and not is_protected(self.issuer):
            section.complain("issuer", "must begin with https://, except on loopback")
        self.client_id = section.text("client_id", required=True)
        self.client_secret, self.secret_file = section.secret("client_secret")
        self.scopes = section.text("scopes").replace(",", " ").split()
        self.login_parameters = section.parameters("login_parameters")
        self.is_google = self.issuer == GOOGLE
        # Google's tokens have no groups, so `roles` names people.
        self.groups_claim = section.text("groups_claim", "email" if self.is_google else "groups")
        self.name_claim = section.text("name_claim", "preferred_username")
        self.lifetime = section.seconds("lifetime_seconds", 8 * 3600)
        # authentik applies an application's policy at a login, but not at a refresh.
        is_authentik = AUTHENTIK_PATH in self.issuer
        self.relogin = section.seconds("relogin_seconds", self.lifetime if is_authentik else 0)
        section.text("label")
        section.finish()


def login_choices() -> dict[str, dict[str, str]]:
    """For the login page."""
    return {OIDC: {"label": Section(OIDC).text("label")}} if OIDC in configured() else {}
