"""The two files of docs/dev/adding-a-resource.md work as they stand there, and so does the
example that earlier releases had for a resource outside the source tree."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

from calamari_api.catalogue import declarations
from calamari_rest.faces import ResourceFace, face_of
from calamari_rest.rows import described
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import NotFound
from cthulhu.requests import factory
from cthulhu.resource import ClusterResource, plan_call
from cthulhu.rpc import discovery
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import FSID

PAGE = Path(__file__).parents[2] / "docs" / "dev" / "adding-a-resource.md"
OUTSIDE = Path(__file__).parents[1] / "releases" / "outside"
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


def files() -> tuple[str, str, str]:
    """The declaration, the backend, and the endpoint for outside the source tree."""
    return tuple(re.findall(r"^```python\n(.*?)^```", PAGE.read_text(), re.MULTILINE | re.DOTALL))


@pytest.fixture(params=["inside", "outside"])
def both_files(request, monkeypatch) -> Iterator[tuple[ClusterResource, ResourceFace]]:
    monkeypatch.setattr(sys, "path", [*sys.path])
    if request.param == "inside":
        api, backend = ModuleType("calamari_api.resources.pg_plain"), {}
        monkeypatch.setitem(sys.modules, api.__name__, api)
        monkeypatch.setattr("inspect.getsource", lambda module: files()[0])
        exec(files()[0], vars(api))
        exec(files()[1], backend)
        yield backend["RESOURCE"], face_of(api.RESOURCE)
        return
    if "pg_plain" in declarations():
        pytest.skip("The page's example is in this source tree, so its name is taken")
    endpoint = (OUTSIDE / "rest_resources/pg_plain.py").read_text()
    assert set(endpoint.splitlines()) == set(files()[2].splitlines())
    yield tuple(
        discovery.load(side, [OUTSIDE])["pg_plain"] for side in (discovery.SERVICE, discovery.REST)
    )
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


@pytest.mark.parametrize("word", ["scrub", "deep-scrub"])
def test_its_commands_are_those_of_ceph(both_files, maps, monkeypatch, word) -> None:
    resource, face = both_files
    assert face.commands
    command, body = word.replace("-", "_"), {}
    if face.declaration:
        monkeypatch.setattr(factory, "declarations", lambda: {face.name: face.declaration})
        command, body = "scrub", {"deep": word != "scrub"}
    rest = ["2.1", "command", command]
    plan = plan_call(resource.factory(maps.view), resource, "POST", rest, body, str)
    assert (plan.kind, plan.headline, plan.commands) == (
        "rados",
        f"Initiating {word} on ceph-pg2.1",
        [(f"pg {word}", {"pgid": "2.1"})],
    )
