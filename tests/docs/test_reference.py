"""docs/reference says what the API is: its pages are written again from the live stack, and compared.

A page may have no examples yet, as `make generate` writes it for a new resource. With
CALAMARI_WRITE_REFERENCE=1 (`make docs`) it gets them, and the pages that differ are replaced.
"""

from __future__ import annotations

import os
import socket
from pathlib import Path

import pytest

from tests.fixtures.cephx import agent_managing_users
from tests.fixtures.changes import wait_until_it_knows_enough
from tests.fixtures.release import ceph_release
from tests.fixtures.stack import Calamari
from tools.api_reference import offline, pages
from tools.api_reference.live import Explorer
from tools.api_reference.roles import roles, scope_table
from tools.api_reference.schema import Document

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

REFERENCE = Path(__file__).resolve().parents[2] / "docs" / "reference"
WRITE = os.environ.get("CALAMARI_WRITE_REFERENCE") == "1"
ATTEMPTS = 1 if WRITE else 2
"""Something may happen in the cluster just while its pages are made."""


def test_the_reference_says_what_the_api_is(calamari: Calamari) -> None:
    if ceph_release() != 16:
        pytest.skip("the reference shows the replies of Ceph 16")
    committed = offline.read_pages(REFERENCE)
    for token in calamari.admin.get("auth/token").json():
        calamari.admin.delete(f"auth/token/{token['id']}")  # of other tests
    for _attempt in range(ATTEMPTS):
        calamari.cluster.wait_for_health()
        wait_until_it_knows_enough(calamari)
        with agent_managing_users(calamari.cluster):
            made = written(calamari)
        if not WRITE:
            made |= {
                name: pages.without_examples(text)
                for name, text in made.items()
                if not any(pages.examples_in(committed.get(name, "")))
            }
        stale = sorted(
            name
            for name in committed.keys() | made.keys()
            if is_stale(committed.get(name, ""), made.get(name, ""))
        )
        if not stale:
            return
    if not WRITE:
        name = stale[0]
        was, is_ = (pages.masked(text.get(name, "")) for text in (committed, made))
        assert is_ == was, f"{', '.join(stale)} should be written again: make docs"
    REFERENCE.mkdir(exist_ok=True)
    for name in stale:
        if name in made:
            (REFERENCE / name).write_text(made[name])
        else:
            (REFERENCE / name).unlink()


def is_stale(committed: str, made: str) -> bool:
    """Return whether the page says something else, or is to get its first examples."""
    gets_examples = any(pages.examples_in(made)) and not any(pages.examples_in(committed))
    return gets_examples or not pages.same(committed, made)


def written(calamari: Calamari) -> dict[str, str]:
    """All pages as they would be now."""
    document = Document(calamari.admin.get("schema").json())
    resources = document.resources()
    server = calamari.cluster.hosts[0].fqdn
    names = {
        "fsid": calamari.fsid,
        "server": server,
        f"cluster/{calamari.fsid}/metrics": "cluster_health",
        f"server/{server}/metrics": "host_load",
    }
    explorer = Explorer(calamari.admin, names)
    operations = [operation for resource in resources for operation in resource.operations]
    made = pages.pages(
        resources, document.common(), explorer.explore(operations), roles(), scope_table()
    )
    shown_as = {
        calamari.fsid: "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001",
        calamari.url: "http://127.0.0.1:8000",
        str(calamari.server.directory.parent): "/tmp/demo",
        f'"{socket.gethostname()}"': '"demo"',
    }
    for value, word in shown_as.items():
        made = {name: text.replace(value, word) for name, text in made.items()}
    return made


def test_a_page_is_the_same_when_only_values_of_this_run_differ() -> None:
    page = '# a\n\n```json\n{"id": %s, "when": "%s", "of": [%s], "name": "%s"}\n```\n'
    one = page % (3, "2026-11-21T17:30:51+00:00", "1, 2", "data")
    assert pages.same(one, page % (17, "2027-01-01T00:00:00.5Z", "1, 2, 3", "data"))
    assert not pages.same(one, page % (3, "2026-11-21T17:30:51+00:00", "1, 2", "other"))
    assert not pages.same("of 10 at most", "of 20 at most")
    age = '```json\n{"age": %s}\n```\n'
    assert pages.same(age % "0.9119529724121094", age % "3.5")


def test_what_is_new_each_time_makes_no_page_stale() -> None:
    example = "\n\n```http\nGET /api/v2/audit\n```\n→ 200 OK, for instance\n\n```json\n%s\n```"
    one, other = example % '{"user": "ann"}', example % "[]"
    assert pages.same(f"# a{one}\n\n## b", f"# a{other}\n\n## b")
    assert not pages.same(f"# a{one}\n\n## b", f"# a{one}\n\n## c")
