"""What CephFS's maps, sessions and letters mean."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from calamari_agent.cephfs.sessions import session_of
from calamari_agent.protocol.cephfs import is_only_for
from cthulhu.cluster.maps import RankMap
from cthulhu.storage.cephfs import clients, paths, ranks
from cthulhu.storage.cephfs.schedule_units import Letters, spec_of

OLD, NEW = Letters.of("16.2.15"), Letters.of("20.2.4")


def test_a_month_is_a_month_on_each_release() -> None:
    assert (OLD.interval("1M"), NEW.interval("1M")) == ((1, "minutes"), (1, "months"))
    assert OLD.interval(spec_of(2, "months")) == NEW.interval(spec_of(2, "months")) == (2, "months")
    assert OLD.kept({"m": 3})["keep_monthly"] == NEW.kept({"M": 3})["keep_monthly"] == 3


def test_monthly_snapshots_outlast_an_upgrade() -> None:
    written = OLD.changed({}, {"keep_monthly": 12})
    assert NEW.kept(written) == OLD.kept(written)
    assert NEW.changed(written, {"keep_monthly": 13}) == {"M": 13}
    assert OLD.changed(written, {"keep_monthly": 0}) == {}


@pytest.mark.parametrize(
    ("held", "state"),
    [
        ({}, "no_mds"),
        ({"in": [0]}, "no_mds"),
        ({"in": [0], "flags": 1}, "down"),
        ({"in": [0], "damaged": [0]}, "damaged"),
        ({"in": [0], "info": {"a": {"rank": 0, "state": "up:replay"}}}, "starting"),
        (
            {"in": [0], "info": {"a": {"rank": 0, "state": "up:active", "laggy_since": "x"}}},
            "no_mds",
        ),
        ({"in": [0, 1], "info": {"a": {"rank": 0, "state": "up:active"}}}, "degraded"),
    ],
)
def test_a_file_system_is_active_only_if_each_rank_serves(held: Any, state: str) -> None:
    assert ranks.state_of(msgspec.convert(held, RankMap)) == state


def test_only_the_manager_itself_is_no_client() -> None:
    def session(ip: str, **told: str) -> Any:
        entity = {"addr": {"addr": f"{ip}:0", "nonce": 7}}
        return {
            "id": 1,
            "entity": entity,
            "client_metadata": {"entity_id": "x", "root": "/", **told},
        }

    def is_mount(reported: Any) -> bool:
        managers = [{"name": "x", "addr": "10.0.0.1", "hostname": "n1"}]
        return not clients.is_of_manager(clients._row("a", session_of(reported)), managers)

    kernel = session("10.0.0.1", kernel_version="6.1.0")
    assert not is_mount(session("10.0.0.1"))
    assert is_mount(session("10.0.0.2"))
    assert is_mount(kernel)
    assert (session_of(kernel)["type"], session_of(kernel)["version"]) == ("kernel", "6.1.0")


def test_a_pool_with_another_name_or_use_is_kept() -> None:
    assert is_only_for("a", "cephfs.a.data", ["cephfs"])
    assert not is_only_for("a", "cephfs.a.data", ["cephfs", "rbd"])
    assert not is_only_for("a", "cephfs.a.b.data", ["cephfs"])


def test_a_subvolume_is_told_by_its_path() -> None:
    assert paths.subvolume_at("a", f"/volumes/g/n/{'0' * 36}/deeper") == "a/g/n"
    assert paths.subvolume_at("a", "/volumes/g") is None
    assert paths.subvolume_at("a", "/volumes/_deleting/n") is None
