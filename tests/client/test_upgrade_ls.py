"""`calamari upgrade ls` shows what is known against a version before an upgrade to it starts."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.usefixtures("web_in_process")

FSID = "4448817f-0000-4000-8000-000000000000"
CLUSTERS = 200, [{"id": FSID, "name": "ceph", "display_name": "ceph"}]


def version(number, newer, *risks):
    offered = {"offered": True, "missing_on": [], "allowed": True, "why": ""}
    return offered | {"version": number, "newer": newer, "risks": risks}


def test_it_prints_the_risks_of_newer_versions(scripted, typed):
    versions = [
        version("19.2.6", True),
        version("18.2.7", True, "It has a bug", "It is old"),
        version("16.2.15", False, "It is very old"),
    ]
    scripted.listen(CLUSTERS, (200, {"versions": versions, "hosts": []}))
    out = typed("calamari upgrade ls").out
    assert "\n\nKnown risks of 18.2.7:\n  It has a bug\n  It is old\n\n" in out
    assert out.count("Known risks") == 1
