"""OpenLDAP's server. Below AD it has entries with the attributes of Active Directory."""

from __future__ import annotations

import uuid
from itertools import count
from pathlib import Path
from typing import Any

import ldap

from .daemon import Daemon

BASE = "dc=example,dc=com"
AD = f"dc=corp,{BASE}"
MANAGER = f"cn=manager,{BASE}"
MANAGER_PASSWORD = "p #q ;r=s%"
PASSWORD = "correct hörse"
ADMINS = f"cn=Ceph Admins #1: A=B\\, C,ou=groups,{BASE}"
OPERATORS = f"cn=operators,ou=groups,{BASE}"
READERS = f"cn=readers,ou=groups,{BASE}"
ROLES = f"superuser = {ADMINS}\nread/write = CN=Operators, OU=Groups, {BASE}\nreadonly = {READERS}"

TEXT = "EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15"
BYTES = "EQUALITY octetStringMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.40"
CONFIGURATION = f"""
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/nis.schema
include /etc/ldap/schema/inetorgperson.schema
attributetype ( 2.999.1 NAME 'sAMAccountName' {TEXT} )
attributetype ( 2.999.2 NAME 'userPrincipalName' {TEXT} )
attributetype ( 2.999.3 NAME 'userAccountControl' {TEXT} )
attributetype ( 2.999.4 NAME 'accountExpires' {TEXT} )
attributetype ( 2.999.5 NAME 'objectGUID' {BYTES} )
attributetype ( 2.999.6 NAME 'nsAccountLock' {TEXT} )
attributetype ( 2.999.9 NAME 'groupType' {TEXT} )
objectclass ( 2.999.7 NAME 'user' AUXILIARY )
objectclass ( 2.999.8 NAME 'computer' AUXILIARY )
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
# As Active Directory does: a DN without a password binds, anonymously.
allow bind_anon_dn
TLSCertificateFile ca.pem
TLSCertificateKeyFile key.pem
database mdb
directory .
dbnosync
suffix {BASE}
rootdn {MANAGER}
rootpw "{MANAGER_PASSWORD}"
overlay ppolicy
access to * by anonymous auth
"""


class Slapd(Daemon):
    """Takes `port` and the next one."""

    def __init__(self, directory: Path, port: int) -> None:
        self.url, self.tls_url = f"ldap://127.0.0.1:{port}", f"ldaps://127.0.0.1:{port + 1}"
        self.misnamed_url = f"ldaps://127.0.0.2:{port + 1}"
        urls = f"{self.tls_url} {self.misnamed_url} {self.url}"
        super().__init__(directory, port, ["/usr/sbin/slapd", "-d0", "-f", "conf", "-h", urls])
        (directory / "conf").write_text(CONFIGURATION)
        self._numbers = count()
        self.start()
        self.link = ldap.ldapobject.ReconnectLDAPObject(self.url, retry_max=100, retry_delay=0.1)
        self.link.simple_bind_s(MANAGER, MANAGER_PASSWORD)
        for dn in (BASE, AD):
            self.add(dn, objectClass=["dcObject", "organization"], o="tests")
        for unit in ("people", "groups"):
            self.add(f"ou={unit},{BASE}", objectClass="organizationalUnit")
        for group in (ADMINS, OPERATORS, READERS):
            self.add(group, objectClass="groupOfNames", member=MANAGER)

    def section(self, **changes: str) -> dict[str, str]:
        """[ldap] for this server."""
        return {
            "url": self.url,
            "bind_dn": MANAGER,
            "bind_password": MANAGER_PASSWORD,
            "user_base": f"ou=people,{BASE}",
            "roles": ROLES,
            "timeout_seconds": "60",
        } | changes

    def add(self, dn: str, **attributes: Any) -> str:
        self.link.add_s(dn, [(name, _values(value)) for name, value in attributes.items()])
        return dn

    def change(self, dn: str, **attributes: Any) -> None:
        changes = [(ldap.MOD_REPLACE, name, _values(value)) for name, value in attributes.items()]
        self.link.modify_s(dn, changes)

    def join(self, dn: str, *groups: str) -> None:
        for group in groups:
            self.link.modify_s(group, [(ldap.MOD_ADD, "member", _values(dn))])

    def leave(self, dn: str, group: str) -> None:
        self.link.modify_s(group, [(ldap.MOD_DELETE, "member", _values(dn))])

    def person(self, *groups: str, name: str = "") -> tuple[str, str]:
        """The name and the DN of a new one."""
        number = next(self._numbers)
        name = name or f"ada{number}"
        dn = self.add(
            f"cn=Lovelace\\, Ada ({number}),ou=people,{BASE}",
            objectClass=["inetOrgPerson", "extensibleObject"],
            sn="Lovelace",
            uid=name,
            mail=f"ada{number}@example.com",
            userPassword=PASSWORD,
        )
        self.join(dn, *groups)
        return name, dn

    def windows_person(self, *groups: str) -> tuple[str, str]:
        name = f"Grace{next(self._numbers)}"
        dn = self.add(
            f"cn={name},{AD}",
            objectClass=["person", "user", "extensibleObject"],
            sn="Hopper",
            sAMAccountName=name,
            userPrincipalName=f"{name}.hopper@corp.example.com",
            objectGUID=b"\0*()\\\xff" + uuid.uuid4().bytes[6:],
            userAccountControl="512",
            accountExpires="9223372036854775807",
            userPassword=PASSWORD,
        )
        self.join(dn, *groups)
        return name, dn


def _values(value: Any) -> list[bytes]:
    values = value if isinstance(value, list) else [value]
    return [each if isinstance(each, bytes) else each.encode() for each in values]
