"""Resources are found, in the tree and outside of it; what does not fit together stops the start."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_api.catalogue import declarations
from cthulhu.config import Config
from cthulhu.resource import discover
from cthulhu.rpc import discovery
from cthulhu.rpc.client import RpcError
from cthulhu.rpc.discovery import REST, SERVICE, DiscoveryError
from tests.fixtures.service.scripted_gateway import CthulhuProcess, cthulhu_process, wait_for
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough

FLAVOURS = '''
"""Flavours of ice: a resource that ships outside of Calamari's tree."""

from __future__ import annotations

import msgspec

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import ClusterResource


class FlavourRow(msgspec.Struct):
    id: int
    name: str


class FlavourRequestFactory(RequestFactory):
    def delete(self, identifier):
        if identifier == 1:
            raise Invalid("Vanilla stays", field="id")
        return None


class FlavourResource(ClusterResource):
    name = "flavour"
    maps = (SyncType.OSD_MAP,)
    factory = FlavourRequestFactory

    def rows(self, view: ClusterView):
        return [FlavourRow(1, "vanilla"), FlavourRow(2, f"lemon at epoch {view.osd_map.epoch}")]


RESOURCE = FlavourResource()
'''


@pytest.fixture
def outside(tmp_path: Path) -> Iterator[Path]:
    """A directory for `resource_path`, with the two folders that it may have."""
    for folder in ("cthulhu_resources", "rest_resources"):
        (tmp_path / folder).mkdir()
    yield tmp_path
    for name in [name for name in sys.modules if name.startswith(("cthulhu_res", "rest_res"))]:
        del sys.modules[name]


def put(outside: Path, service: str | None, rest: str | None, name: str = "flavour") -> None:
    for folder, text in (("cthulhu_resources", service), ("rest_resources", rest)):
        if text is not None:
            (outside / folder / f"{name}.py").write_text(text)


def test_every_resource_has_a_backend_and_an_endpoint() -> None:
    discovery.require_pairs()
    assert set(discovery.find(SERVICE)) == set(declarations()) > set(discovery.find(REST))
    assert {"osd", "pool", "osd_config", "request", "sync_object"} <= set(discovery.find(SERVICE))


def test_a_resource_from_outside_the_tree_is_served(outside: Path, database: Path) -> None:
    put(outside, FLAVOURS, "FACE = None")
    directory = database.parent / "flavours"
    with cthulhu_process(directory, database, resource_path=str(outside)) as cthulhu:
        assert "flavour" in cthulhu.rpc.status().resources
        cthulhu.gateway.cluster_says(osd_map=(5, {"epoch": 5}))

        def rows() -> object:
            try:
                return cthulhu.get("flavour")
            except RpcError:
                return None

        assert wait_for(rows, cthulhu.log) == [
            {"id": 1, "name": "vanilla"},
            {"id": 2, "name": "lemon at epoch 5"},
        ]
        assert cthulhu.rpc.delete("flavour", "2", fsid=FSID).status == 304
        with pytest.raises(RpcError) as caught:
            cthulhu.rpc.delete("flavour", "1", fsid=FSID)
        assert (caught.value.problem.status, caught.value.problem.field) == (400, "id")


@pytest.mark.parametrize(
    ("service", "rest", "name", "message"),
    [
        (FLAVOURS, None, "flavour", "'flavour' has no module in calamari_rest.resources"),
        (None, "FACE = None", "flavour", "'flavour' has no module in cthulhu.resources"),
        (FLAVOURS, "FACE = None", "pool", "'pool' is defined twice"),
        ("X = 1", "FACE = None", "flavour", "does not define RESOURCE"),
        ("RESOURCE = 1", "FACE = None", "flavour", "is not a resource"),
        (FLAVOURS, "FACE = None", "sorbet", "names must agree"),
    ],
)
def test_what_does_not_fit_together_is_refused(
    outside: Path, service: str | None, rest: str | None, name: str, message: str
) -> None:
    put(outside, service, rest, name)
    path = outside / "calamari.conf"
    path.write_text(f"[calamari]\nresource_path = {outside}\n")
    with pytest.raises(DiscoveryError, match=message):
        discover(Config.load(path).resource_path)


def test_an_unpaired_module_prevents_the_start_with_a_message(outside: Path) -> None:
    put(outside, FLAVOURS, None)
    nothing = outside / "none.db"
    nothing.touch()
    cthulhu = CthulhuProcess(outside / "run", nothing, resource_path=str(outside))
    result = cthulhu.run()
    cthulhu.close()
    assert result.returncode == 2
    assert "'flavour' has no module in calamari_rest.resources" in result.stderr
    assert "Traceback" not in result.stderr


def test_two_directories_outside_may_not_define_the_same(outside: Path, tmp_path: Path) -> None:
    put(outside, FLAVOURS, None)
    other = tmp_path / "other"
    (other / "cthulhu_resources").mkdir(parents=True)
    put(other, FLAVOURS, None)
    with pytest.raises(DiscoveryError, match="defined twice"):
        discovery.find(SERVICE, [outside, other])


def test_a_name_with_an_underscore_in_front_is_no_resource(outside: Path) -> None:
    put(outside, "1 / 0", None, "_helper")
    assert "_helper" not in discovery.load(SERVICE, [outside])
