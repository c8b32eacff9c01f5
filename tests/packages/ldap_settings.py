"""The text of calamari.conf for a directory of the tests."""

from tests.sso.slapd import Slapd


def section_for(directory: Slapd, **changes: str) -> str:
    lines = [f"{key} = {value}" for key, value in directory.section(**changes).items()]
    return "\n[ldap]\n" + "".join(line.replace("\n", "\n  ") + "\n" for line in lines)
