"""The two files of docs/dev/adding-a-resource.md work as they stand there."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_rest.faces import ResourceFace
from calamari_rest.rows import described
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import NotFound
from cthulhu.resource import ClusterResource
from cthulhu.rpc import discovery

from .cthulhu.maps_only import Maps
from .cthulhu.world import FSID

PAGE = Path(__file__).parents[2] / "docs" / "dev" / "adding-a-resource.md"
DUMP = {
    "pg_stats": [
        {
            "pgid": pgid,
            "state": "active+clean",
            "up": [0, 1],
            "acting": [1, 0],
            "up_primary": 0,
            "acting_primary": 1,
        }
        for pgid in ("1.0", "2.0", "2.1")
    ]
}


def files() -> tuple[str, str]:
    """The backend and the REST endpoint."""
    service, rest = re.findall(r"^```python\n(.*?)^```", PAGE.read_text(), re.MULTILINE | re.DOTALL)
    return service, rest


@pytest.fixture
def both_files(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[tuple[ClusterResource, ResourceFace]]:
    """From outside the source tree."""
    service, rest = files()
    rest = rest.replace("cthulhu.resources", "cthulhu_resources")
    for folder, text in (("cthulhu_resources", service), ("rest_resources", rest)):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "pg_plain.py").write_text(text)
    monkeypatch.setattr(sys, "path", [*sys.path])
    resource = discovery.load(discovery.SERVICE, [tmp_path])["pg_plain"]
    face = discovery.load(discovery.REST, [tmp_path])["pg_plain"]
    assert isinstance(resource, ClusterResource)
    assert isinstance(face, ResourceFace)
    yield resource, face
    for name in [name for name in sys.modules if name.startswith(("cthulhu_res", "rest_res"))]:
        del sys.modules[name]


@pytest.fixture
def maps(monkeypatch: pytest.MonkeyPatch) -> Maps:
    maps = Maps()
    pools = [
        {"pool": number, "pool_name": name, "pg_num": 2, "crush_rule": 0}
        for number, name in ((1, "rbd"), (2, "data"))
    ]
    maps.receive(SyncType.OSD_MAP, {"epoch": 5, "fsid": FSID, "pools": pools})

    def ask(commands: list[Any]) -> list[Any]:
        assert commands == [("pg dump", {"dumpcontents": ["pgs_brief"]})]
        return [DUMP]

    monkeypatch.setattr(maps.view, "ask", ask)
    return maps


def test_its_rows_are_those_that_its_endpoint_documents(
    both_files: tuple[ClusterResource, ResourceFace], maps: Maps
) -> None:
    resource, face = both_files
    rows: Any = resource.rows(maps.view)
    assert [row.id for row in rows] == ["1.0", "2.0", "2.1"]
    assert [row.pool for row in rows] == ["rbd", "data", "data"]
    assert type(rows[0]) is face.row
    assert described(face.row).fields["state"].help_text.startswith("States joined by +")


def test_its_list_is_filtered_by_pool(
    both_files: tuple[ClusterResource, ResourceFace], maps: Maps
) -> None:
    resource, _ = both_files
    rows: Any = resource.rows(maps.view)
    assert [row.id for row in resource.select(maps.view, rows, {"pool": ["2"]})] == ["2.0", "2.1"]
    with pytest.raises(NotFound):
        resource.select(maps.view, rows, {"pool": ["9"]})


@pytest.mark.parametrize(
    ("command", "headline", "prefix"),
    [
        ("scrub", "Initiating scrub on ceph-pg2.1", "pg scrub"),
        ("deep_scrub", "Initiating deep-scrub on ceph-pg2.1", "pg deep-scrub"),
        ("repair", "Initiating repair on ceph-pg2.1", "pg repair"),
    ],
)
def test_its_commands_are_those_of_ceph(
    both_files: tuple[ClusterResource, ResourceFace],
    maps: Maps,
    command: str,
    headline: str,
    prefix: str,
) -> None:
    resource, face = both_files
    assert face.commands
    assert resource.factory is not None
    plan = resource.factory(maps.view).apply("2.1", command, {})
    assert plan is not None
    assert (plan.kind, plan.headline, plan.commands) == (
        "rados",
        headline,
        [(prefix, {"pgid": "2.1"})],
    )
