"""Names and groups mean what they mean to the directory."""

from __future__ import annotations

import pytest

from calamari_rest.models import AuditRecord

from .site import Site, role_of
from .slapd import AD, ADMINS, BASE, READERS, Slapd

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.usefixtures("web_in_process")]


def test_a_name_is_searched_as_typed(site: Site, slapd: Slapd) -> None:
    site.configure(ldap=slapd.section())
    slapd.person(READERS, name="İpek")
    for typed in ("İpek", "İPEK", "corp\\İpek"):
        assert role_of(site.by_password(typed)) == "readonly"


@pytest.mark.parametrize(
    ("stored", "written", "status"),
    [("two  spaces", "two spaces", 200), ("one space", "one  space", 200), ("a\tb", "a b", 403)],
)
def test_the_directory_decides_which_spellings_name_a_group(
    site: Site, slapd: Slapd, stored: str, written: str, status: int
) -> None:
    name, dn = slapd.person()
    slapd.add(f"cn={stored},{BASE}", objectClass="groupOfNames", member=dn)
    site.configure(ldap=slapd.section(roles=f"readonly = cn={written},{BASE}"))
    assert site.try_password(name).status_code == status


def test_a_distribution_group_passes_no_role_on(site: Site, slapd: Slapd) -> None:
    """slapd with the attribute groupType stands for Active Directory."""
    section = slapd.section(active_directory="yes", user_base=AD, group_base=BASE)
    site.configure(ldap=section)
    name, dn = slapd.windows_person(READERS)
    classes = ["groupOfNames", "extensibleObject"]
    team = slapd.add(f"cn=t-{name},{AD}", objectClass=classes, member=dn, groupType="-2147483640")
    slapd.join(team, ADMINS)
    session = site.by_password(name)
    assert role_of(session) == "superuser"
    slapd.change(team, groupType="8")
    site.after(301)
    assert role_of(session) == "readonly"
    site.configure(ldap=section | {"roles": f"superuser = {ADMINS}\nread/write = {team}"})
    site.after(301)
    assert role_of(session) == "read/write"


def test_the_audit_trail_has_all_groups_of_a_refused_login(site: Site, slapd: Slapd) -> None:
    site.configure(ldap=slapd.section())
    name, dn = slapd.person()
    for number in range(10, 50):
        last = slapd.add(f"cn={name}-{number},{BASE}", objectClass="groupOfNames", member=dn)
    assert site.try_password(name).status_code == 403
    assert AuditRecord.objects.latest("id").summary.endswith(last)
