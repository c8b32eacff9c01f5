"""One row states a full cluster, and offers a higher ratio only where that is needed and safe."""

from __future__ import annotations

import time
from datetime import timedelta
from types import SimpleNamespace

import pytest

from calamari_api.breakdown import BreakdownRow, LargeObject, PoolBreakdown
from calamari_api.resources.blocked_io import BlockedIoRow, BlockedPool
from calamari_api.resources.breakdown import ClusterBreakdown
from cthulhu.base.clock import now
from cthulhu.cluster.osd_map import Osd, OsdMap, OsdMetadata, Pool
from cthulhu.errors import Conflict
from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.problems.full import with_full_signs
from cthulhu.problems.full_contents import Contents
from cthulhu.problems.full_facts import FullFacts
from cthulhu.rados.holds.full_ratio import Raised
from cthulhu.rados.holds.headroom import Figures, Fill, raised_ratio
from cthulhu.rados.holds.raising import RatioRaising
from cthulhu.requests.kind import Done, Waiting
from cthulhu.work.objects import Objects

GIB = 1 << 30
KIB_OF_GIB = 1 << 20


def fill_of(osd, share, gib=1000, meta_gib=1):
    size = gib * KIB_OF_GIB
    used = round(share * size)
    return Fill(osd, size, used, size - used, used, 0, meta_gib * KIB_OF_GIB)


class TwoRules(OsdMap):
    @property
    def osds_by_rule(self):
        return {0: frozenset({0, 1}), 1: frozenset({2})}


def full_map(version="20.2.4"):
    """osd.0 is full, and osd.2 serves only the pool `fast`."""
    osds = [Osd(osd, "", 1, 1, state=("full",) * (osd == 0)) for osd in range(3)]
    pools = [
        Pool(1, "rbd", size=2, flags_names="full", crush_rule=0),
        Pool(2, "default.rgw.log", size=2, flags_names="full", crush_rule=0),
        Pool(3, "fast", size=1, crush_rule=1),
    ]
    text = f"ceph version {version} (7f7937) name (stable)"
    metadata = [OsdMetadata(osd.id, ceph_version=text) for osd in osds]
    metadata.append(OsdMetadata(9, ceph_version="ceph version 14.2.1"))  # it has long been dead
    return TwoRules(epoch=1, osds=osds, pools=pools, osd_metadata=metadata)


def fills(**others):
    return {osd: fill_of(osd, 0.5 if osd else 0.952) for osd in range(3)} | {
        it.id: it for it in others.values()
    }


def signs_of(checks=(), read_only=None, are_figures_known=True, version="20.2.4", **gib_by_kind):
    osd_map, facts = full_map(version), FullFacts()
    resource = "bucket" if "uploads" in gib_by_kind else "rbd_image"
    large = [LargeObject(resource=resource, id="rbd/payroll", name="rbd/payroll", bytes=GIB)]
    rows = [
        BreakdownRow(kind=kind, bytes=gib * GIB, accuracy="exact", measured_at="", largest=large)
        for kind, gib in gib_by_kind.items()
    ]
    if are_figures_known:
        pool = PoolBreakdown(id=1, name="rbd", stored_bytes=900 * GIB, breakdown=rows, raw=[])
        whole = {"total_bytes": 0, "raw": [], "stored_bytes": 0, "breakdown": []}
        facts.breakdown.note(ClusterBreakdown(**whole, pools=[pool]))
        facts.figures.note(Figures(fills(), 0.97))
        facts.lowest.note({1: (time.time() - 600, 860 * GIB), 3: (time.time() - 600, 0)})
    pools = [BlockedPool(pool.id, pool.name, 1, 1) for pool in osd_map.pools[:2]]
    client_io = SimpleNamespace(blocked=[BlockedIoRow("full", False, True, pools, reason="")])
    contact = SimpleNamespace(doubt=None)
    look = SimpleNamespace(
        view=SimpleNamespace(osd_map=osd_map, state=lambda _: facts, manager_contact=contact),
        cluster=SimpleNamespace(client_io=client_io, read_only=read_only),
        since=lambda *_: 1.0,
    )
    return with_full_signs(look, checks)


def check(code, **objects):
    named = Objects.of(**objects)
    return Problem(name=code, topic="health", title=code, checks=frozenset([code]), objects=named)


def test_the_row_says_what_is_full_what_has_grown_and_what_can_be_freed_the_safest_first():
    (sign,) = signs_of(rbd=800, snapshots=2, trash=1, garbage=50)
    assert [sign.title, *sign.details] == [
        "osd.0 is full",
        "osd.0 is at 95.2 %. The full ratio is 95 %",
        "Clients of rbd, default.rgw.log cannot write",
        "Pools that have grown: rbd by 40 GiB in about 10 min",
        "Can be freed now, the safest first: the RBD trash (1 GiB), snapshots (2 GiB)",
        "Can be freed only while writes are possible: S3 garbage (50 GiB)",
        "Live data that can be deleted now: RBD images (800 GiB)",
    ]
    assert sign.step.startswith("About 6.6 GiB of stored data must be freed.")
    assert (sign.fix.path, "to 96.2 %" in sign.step) == ("raised_ratio", True)


def test_no_higher_ratio_is_offered_if_the_trash_is_enough_or_if_the_figures_are_missing():
    for (sign,) in (signs_of(trash=10), signs_of(are_figures_known=False)):
        assert (sign.fix, "ratio" in sign.step) == (None, False)


@pytest.mark.parametrize(
    ("version", "can_delete"),
    [
        ("17.2.9", False),
        ("18.2.7", False),
        ("18.2.8-1.el9", True),
        ("19.2.2", False),
        ("19.2.3", True),
        ("20.2.0", True),
    ],
)
def test_an_old_gateway_can_abort_uploads_only_with_a_higher_ratio(version, can_delete):
    (sign,) = signs_of(version=version, uploads=50)
    when = "now, the safest first" if can_delete else "only while writes are possible"
    assert sign.details[-1] == f"Can be freed {when}: unfinished uploads (50 GiB)"
    assert (sign.fix is None) == can_delete


@pytest.mark.parametrize(("state", "advises"), [(("backfillfull",), True), ((), False)])
def test_a_raised_ratio_needs_no_advice_once_the_osd_map_shows_room(state, advises):
    """The fills are older than the map, and still have osd.0 above the usual ratio."""
    facts, osd_map = FullFacts(Raised(0.962, 0.95, "ann", "", 0, 3600, False)), full_map()
    facts.figures.note(Figures(fills(), 0.97))
    osd_map.osds[0] = Osd(0, "", 1, 1, state=state)
    look = SimpleNamespace(
        view=SimpleNamespace(osd_map=osd_map, state=lambda _: facts),
        cluster=SimpleNamespace(client_io=SimpleNamespace(blocked=[])),
        since=lambda *_: 1.0,
    )
    (sign,) = with_full_signs(look, [])
    assert "Calamari restores the full ratio" in sign.step
    assert ("dd OSDs" in sign.step, "osd.0" in str(sign.details)) == (advises, advises)


def test_old_versions_do_not_count_as_freed_now():
    row = BreakdownRow(kind="old_versions", bytes=GIB, accuracy="exact", measured_at="")
    pool = PoolBreakdown(id=1, name="rbd", stored_bytes=GIB, breakdown=[row], raw=[])
    whole = ClusterBreakdown(total_bytes=0, raw=[], stored_bytes=0, breakdown=[], pools=[pool])
    contents = Contents(whole, full_map().pools, False, False)
    (line,) = contents.lines()
    assert line == "Can be freed within two days, by a lifecycle rule: old S3 versions (1 GiB)"
    assert contents.spare_bytes == 0


def test_a_raise_waits_for_writes_and_says_so_if_they_do_not_come():
    def verdict_after(seconds):
        record = SimpleNamespace(submitted_at=now() - timedelta(seconds=seconds))
        view = SimpleNamespace(osd_map=full_map())
        return RatioRaising().in_map(SimpleNamespace(record=record), view)

    assert verdict_after(5) == Waiting("Waiting until the pools take writes")
    assert verdict_after(40) == Done("but some pools are still full")


def test_a_read_only_key_gets_the_command_and_no_button():
    (sign,) = signs_of(read_only=True)
    assert (sign.fix, "`ceph osd set-full-ratio 0.962`" in sign.step) == (None, True)


def test_only_a_role_that_may_read_images_learns_their_names_and_no_message_does():
    (sign,) = signs_of(rbd=800)
    assert "payroll" in str(sign.readable(["s3"]).row())
    assert "payroll" not in str([sign.readable(["rbd"]).row(), sign.row(), sign.details_with_step])


def test_the_lesser_checks_of_the_same_osds_are_no_rows_but_those_of_other_osds_are():
    same = [check("POOL_FULL", pools=["rbd"]), check("OSD_BACKFILLFULL", daemons=["osd.1"])]
    others = [check("OSD_NEARFULL", daemons=["osd.2"]), check("SLOW_OPS", daemons=["osd.0"])]
    sign, *rest = signs_of([*same, *others])
    assert (sign.checks, rest) == ({"POOL_FULL", "OSD_BACKFILLFULL"}, others)


@pytest.mark.parametrize(
    ("other", "failsafe", "why"),
    [
        (fill_of(1, 0.5, gib=20), 0.97, "osd.1 needs its remaining space"),
        (fill_of(1, 0.5, meta_gib=50), 0.97, "osd.1 needs its remaining space"),
        (fill_of(1, 0.964), 0.97, "refuse all writes at 97 %"),
        (fill_of(1, 0.5), 0.955, "refuse all writes at 95.5 %"),
    ],
)
def test_the_ratio_is_not_raised_into_the_reserve_of_any_osd(other, failsafe, why):
    with pytest.raises(Conflict, match=why):
        raised_ratio(full_map(), fills(other=other), failsafe)


def test_the_ratio_is_not_raised_while_an_osd_that_is_in_has_not_reported():
    with pytest.raises(Conflict, match=r"how much space is left on osd\.1, osd\.2"):
        raised_ratio(full_map(), {0: fill_of(0, 0.952)}, 0.97)
