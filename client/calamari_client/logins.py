"""Which server is called with which token: arguments, the environment, and `calamari login`."""

from __future__ import annotations

import ipaddress
import json
import os
import re
import tempfile
from dataclasses import asdict, dataclass, field
from pathlib import Path
from urllib.parse import quote, urlsplit

from .errors import BadSettings

OWN_PATH = re.compile(
    r"/(api/v[12]|cluster|connections|declared|graphite|sso)/.*"
    r"|/(admin|administration|api|assets|bootstrap|clusters|work|recovery|report|dashboard|enter|explorer|index\.html"
    r"|login|manage|metrics|metrics/prometheus|render|static)/$"
)
"""People paste the address of a page, or of the API."""


@dataclass(frozen=True)
class Login:
    url: str
    """As `origin_of` returns it."""
    token: str = field(default="", repr=False)
    ca_file: str | None = None
    allow_http: bool = False
    created: bool = False
    """`calamari login` has made the token, so the next login revokes it."""


def origin_of(url: str) -> str:
    """`scheme://host[:port][/prefix]`; without a scheme, https. Raises BadSettings."""
    url = url.strip()
    try:
        parts = urlsplit(url if "://" in url else f"https://{url}")
        host, port = (parts.hostname or "").encode("idna").decode(), parts.port
    except ValueError:
        host = ""
    if not re.fullmatch(r"[\w.:%-]+", host) or parts.scheme not in ("http", "https"):
        raise BadSettings("The URL must be like https://calamari.example.com", field="url")
    if parts.username is not None:
        raise BadSettings("The URL must not contain a name or password", field="url")
    host = f"[{host}]" if ":" in host else host
    usual = port in (None, 443 if parts.scheme == "https" else 80)
    return f"{parts.scheme}://{host}" + ("" if usual else f":{port}") + prefix_of(parts.path)


def prefix_of(path: str) -> str:
    """The part of a URL's path below which a proxy serves Calamari."""
    return quote(OWN_PATH.sub("", f"{path.rstrip('/')}/").rstrip("/"), safe="/%")


def is_loopback(host: str) -> bool:
    try:
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def find_login(
    url: str | None, token: str | None, ca_file: str | None, allow_http: bool | None
) -> Login:
    """Arguments win over the environment, and that over the saved login. Raises BadSettings."""
    named = os.environ.get("CALAMARI_URL")
    # A token goes only to the server that it was given for
    if token is None and not (url and named and origin_of(url) != origin_of(named)):
        token = os.environ.get("CALAMARI_TOKEN")
    try:
        saved = SavedLogins()
    except BadSettings:
        if not ((url or named) and token):
            raise
        saved = SavedLogins(empty=True)
    if not (url := url or named or saved.current):
        raise BadSettings("Run `calamari login URL`, or set CALAMARI_URL and CALAMARI_TOKEN")
    known = saved.logins.get(url := origin_of(url), Login(url))
    if allow_http is None:
        allow_http = known.allow_http or os.environ.get("CALAMARI_ALLOW_HTTP") == "1"
    ca_file = ca_file or os.environ.get("CALAMARI_CA_FILE") or known.ca_file
    return Login(url, (known.token if token is None else token).strip(), ca_file, allow_http)


class SavedLogins:
    """One for each server, in a file that only its owner can read. Raises BadSettings."""

    def __init__(self, empty: bool = False) -> None:
        home = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
        self.path = Path(home, "calamari", "logins.json")
        self.current: str | None = None
        self.logins: dict[str, Login] = {}
        self.clusters: dict[str, str] = {}
        """The fsid of the default cluster, by the URL of its server."""
        if empty:
            return
        try:
            stored = json.loads(self.path.read_bytes())
            self.logins = {each["url"]: Login(**each) for each in stored["logins"]}
            self.current, self.clusters = stored["current"], dict(stored.get("clusters", {}))
        except FileNotFoundError:
            return
        except OSError as error:
            raise BadSettings(f"{self.path}: {error.strerror}") from None
        except (ValueError, LookupError, TypeError):
            raise BadSettings(f"{self.path} is damaged: remove it, and log in again") from None

    def add(self, login: Login) -> None:
        self.logins[login.url], self.current = login, login.url
        self.write()

    def remove(self, url: str) -> None:
        """No other server becomes the current one: the next command would surprise its user."""
        self.logins.pop(url, None)
        self.clusters.pop(url, None)
        self.current = None if self.current == url else self.current
        self.write()

    def write(self) -> None:
        logins = [*map(asdict, self.logins.values())]
        stored = {"current": self.current, "logins": logins, "clusters": self.clusters}
        try:
            self.path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            descriptor, name = tempfile.mkstemp(dir=self.path.parent)  # 0600
            with open(descriptor, "w") as file:
                json.dump(stored, file, indent=1)
            os.replace(name, self.path)
        except OSError as error:
            raise BadSettings(f"{self.path} cannot be written: {error.strerror}") from None
