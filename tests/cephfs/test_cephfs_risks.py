"""Risks of file systems and subvolumes. The cluster's replies are stand-ins."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from calamari_api.resources.filesystem import FilesystemUpdate
from calamari_api.resources.subvolume import SubvolumeRow
from calamari_api.resources.subvolume_snapshot import SubvolumeSnapshotRow
from cthulhu.cluster import space
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.maps import MdsMap
from cthulhu.storage.cephfs import standbys
from cthulhu.storage.subvolumes import groups, inventory, snapshots
from cthulhu.storage.subvolumes.changes import SubvolumeRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.health.services import file_system

SOURCE = "fs/_nogroup/web"


@pytest.mark.refuses("subvolume create")
@pytest.mark.parametrize(("used", "expected"), [(99, []), (100, ["io_blocked"]), (None, [])])
def test_a_clone_that_would_fill_its_pool_is_a_risk(monkeypatch, used, expected):
    pool = SimpleNamespace(
        id=2, name="data", quota_max_bytes=0, stats=SimpleNamespace(max_avail=100)
    )
    view = SimpleNamespace(osd_map=SimpleNamespace(pool_by_name={"data": pool}))
    row = SubvolumeRow(SOURCE, "fs", "_nogroup", "web", used_bytes=used, data_pool="data")
    monkeypatch.setattr(groups, "of_filesystem", lambda *_: {"_nogroup": ["web"]})
    monkeypatch.setattr(snapshots, "one", lambda _, id: SubvolumeSnapshotRow(id, SOURCE, "s"))
    monkeypatch.setattr(inventory, "one", lambda *_: row)
    monkeypatch.setattr(space, "read_df", lambda _: SimpleNamespace(pools=[pool]))
    factory = Checked("subvolume", SubvolumeRequestFactory(view))
    plan = factory.create({"filesystem": "fs", "name": "copy", "clone_of": f"{SOURCE}/s"})
    assert [risk.code for risk in plan.risks] == expected


@pytest.mark.parametrize(
    ("change", "expected"),
    [({"standby_count_wanted": 0}, []), ({"max_mds": 1}, []), ({"max_mds": 3}, ["no_mds"])],
)
def test_only_a_change_that_needs_more_daemons_takes_the_last_standby(change, expected):
    """`stopped` has no daemon, because somebody has run `ceph fs fail`."""
    dump = file_system("active", standbys=1, standby_count_wanted=1)
    (stopped,) = file_system(
        "failed", "failed", fs_name="stopped", flags=1, standby_count_wanted=1
    )["filesystems"]
    dump["filesystems"].append(stopped | {"id": 2})
    risks = standbys.risks_of(typed(dump, MdsMap), "stopped", FilesystemUpdate(**change))
    assert [risk.code for risk in risks] == expected
