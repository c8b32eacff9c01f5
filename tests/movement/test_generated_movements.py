"""Generated movements on real OSDs, each with a fault in the middle. Each is refused, or ends with
what Ceph itself confirms, or stops for a reason that is true."""

from __future__ import annotations

import re
import signal
import time
from collections import Counter

import pytest

from cthulhu.movement.movement import LONGEST_PAUSE

from .cases import HOSTS, OSDS, Case, case
from .following import CANCEL, ENDS, call, cancel_last, start, until
from .small import WEIGHT, Small

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]
BACKFILLFULL = 90


def make_peculiar(cluster: Small, made: Case) -> None:
    """What the family has beyond its CRUSH map."""
    command, chance, odd = cluster.command, made.chance, made.odd_osd
    if made.family == "stretch":
        rule = {"peering_crush_bucket_barrier": "datacenter", "crush_rule": "first"}
        counts = {"peering_crush_bucket_count": 2, "peering_crush_bucket_target": 2}
        command("osd pool stretch set", pool="first", size=4, min_size=2, **rule, **counts)
    elif made.family == "weight set":
        command("osd crush weight-set create-compat")
        for osd in sorted({*range(OSDS)} - {*made.map.weightless}):
            weight = [WEIGHT * chance.uniform(0.6, 1.4)]
            command("osd crush weight-set reweight-compat", item=f"osd.{osd}", weight=weight)
    elif made.family == "primary affinity":
        for osd in chance.sample(range(OSDS), 4):
            command("osd primary-affinity", id=osd, weight=chance.choice((0.0, 0.5)))
    elif made.family == "upmaps":
        for number, pg in enumerate(chance.sample(cluster.pgs(), 8)):
            source, *others = pg["up"]
            neighbour = (source + HOSTS) % OSDS
            if number:
                command("osd pg-upmap-items", pgid=pg["pgid"], id=[source, neighbour])
            else:
                command("osd pg-upmap", pgid=pg["pgid"], id=[neighbour, *others])
    elif made.family in ("out", "destroyed"):
        command("osd out", ids=[str(odd)])
    elif made.family == "tiny weight":
        for osd in (odd, (odd + HOSTS) % OSDS):
            command("osd reweight", id=osd, weight=0.0001)
    cluster.wait_until_quiet()
    cluster.fill(made.fullest, has_omap=made.family == "omap")
    if made.family == "down":
        cluster.stop_osd(odd)
    elif made.family == "destroyed":
        cluster.destroy_osd(odd)
    cluster.wait_until_quiet()


def disturb(site, cluster: Small, made: Case, movement: dict) -> None:
    command, chance = cluster.command, made.chance
    osds = cluster.osds()
    victim = chance.choice([osd for osd in osds if osds[osd]["up"] and osds[osd]["weight"] == 1])
    if made.fault == "manager failover":
        command("mgr fail")
    elif made.fault in ("cthulhu killed", "minion killed"):
        site.restart("cthulhu" if "cthulhu" in made.fault else "calamari-minion", signal.SIGKILL)
    elif made.fault == "osd stopped":
        cluster.stop_osd(victim)
        time.sleep(chance.uniform(2, 8))
        cluster.start_osd(victim)
    elif made.fault == "flag":
        command("osd set", key="nobackfill")
        time.sleep(chance.uniform(2, 8))
        command("osd unset", key="nobackfill")
    elif made.fault == "cancel":
        call(site, f"movement/{movement['id']}/cancel", CANCEL)
    elif made.fault == "pool split":
        command("osd pool set", pool="first", var="pg_num", val="12")
    elif made.fault == "pool deleted":
        cluster.delete_pool(chance.choice(("first", "second")))
    elif made.fault == "osd out":
        cluster.mark_out(victim)
    elif made.fault == "weight changed":
        command("osd crush reweight", name=f"osd.{victim}", weight=WEIGHT * 0.8)
    elif made.fault == "balancer on":
        command("balancer on")


def osds_named(cluster: Small, names: list[str]) -> set[int]:
    return {
        osd
        for name in names
        for osd in ([int(name[4:])] if name.startswith("osd.") else cluster.osds_of(name))
    }


def check_complete(cluster: Small, goal: dict) -> None:
    pgs, osds, weights = cluster.pgs(), cluster.osds(), cluster.weights()
    assert [pg["pgid"] for pg in pgs if "backfill" in pg["state"]] == []
    drained = osds_named(cluster, goal.get("drain", []))
    for pg in pgs:
        mapped = cluster.command("pg map", pgid=pg["pgid"])
        assert drained.isdisjoint([*mapped["up"], *mapped["acting"]]), mapped
    if drained:
        assert cluster.is_safe_to_destroy(drained)
    for osd in drained:
        assert not (osds[osd]["in"] if goal.get("mark_out") else weights[osd])
    for osd in osds_named(cluster, goal.get("add", [])):
        assert osds[osd]["in"]
        assert weights[osd]
    for change in goal.get("weights", ()):
        assert weights[change["osd"]] == pytest.approx(change["weight"], abs=1e-4)
    for change in goal.get("rules", ()):
        if change["pool"] in cluster.command("osd pool ls"):
            rule = cluster.command("osd pool get", pool=change["pool"], var="crush_rule")
            assert rule["crush_rule"] == change["rule"]


def check_failed(cluster: Small, made: Case, status: str) -> None:
    drained = osds_named(cluster, made.goal.get("drain", []))
    if "turned Ceph's balancer on" in status:
        assert made.fault == "balancer on"
    elif "has been deleted" in status:
        assert made.fault == "pool deleted"
    elif "are still on" in status:
        assert drained & cluster.holders()
    elif "safe-to-destroy" in status:
        assert not cluster.is_safe_to_destroy(drained)
    elif found := re.search(r"from the request: osd.(\d+) is out", status):
        assert not cluster.osds()[int(found[1])]["in"]
    elif found := re.search(r"from the request: osd.(\d+) has the CRUSH weight ([\d.]+)", status):
        assert cluster.weights()[int(found[1])] == pytest.approx(float(found[2]), abs=1e-3)
    else:  # the plan was possible, so only a change of the capacity or the placement can end it
        assert status.startswith("The goal cannot be reached")
        assert made.fault in ("osd out", "weight changed", "pool split") or made.family == "down"


def is_split_stopped(site, cluster: Small, movement: dict) -> bool:
    """Return whether the movement keeps saying that the split cannot go on, and Ceph agrees."""

    def blames_unclean_pgs(row: dict) -> bool:
        return bool(re.search("splits its PGs: .* It waits for PGs that are not", row["status"]))

    def pgp_num() -> int:
        return cluster.command("osd pool get", pool="first", var="pgp_num")["pgp_num"]

    while until(site, movement, blames_unclean_pgs)["stage"] not in ENDS:
        before = pgp_num()
        time.sleep(LONGEST_PAUSE + 15)  # the status of the new PGs' peering has passed by then
        if blames_unclean_pgs(call(site, f"movement/{movement['id']}")):
            assert pgp_num() == before
            assert any("degraded" in pg["state"] for pg in cluster.pgs())
            return True
    return False


def placement(cluster: Small) -> tuple:
    return cluster.weights(), cluster.upmaps(), [osd["weight"] for osd in cluster.osds().values()]


def carry_out(site, cluster: Small, made: Case) -> str:
    """Returns the outcome."""
    before = placement(cluster)
    reply = start(site, made.goal)
    risks = reply.json().get("risks") or []
    if risks:
        print("accepting", risks)
        accepted = [entry for risk in risks for entry in risk["accept"]]
        reply = start(site, made.goal | {"accept_risks": accepted})
    if reply.status_code != 201:
        assert reply.status_code in (400, 409), reply
        assert placement(cluster) == before
        return f"refused: {reply.json()['detail']}"
    movement = reply.json()
    if made.family == "down":
        until(site, movement, lambda row: row["status"].startswith("Waiting until osd."))
        cluster.start_osd(made.odd_osd)
    row = until(site, movement, lambda row: row["stage"] in (made.stage, "moving", "restoring"))
    if made.stage == "moving":
        row = until(site, movement, lambda row: row["pgs_moving"] or row["bytes_moved"])
    is_disturbed = row["stage"] not in (*ENDS, "restoring")
    if is_disturbed:
        disturb(site, cluster, made, movement)
    if made.fault == "pool split" and is_split_stopped(site, cluster, movement):
        return "waiting: degraded PGs stop the split"
    while (row := until(site, movement, lambda row: row["risks"]))["risks"]:
        assert made.fault in ("osd out", "weight changed", "pool split"), row["status"]
        accepted = [risk["code"] for risk in row["risks"]]
        call(site, f"movement/{movement['id']}/resume", {"accept_risks": accepted})
    assert row["holds"] == []
    if row["stage"] == "complete":
        assert row["verdict"]["state"] in ("ok", "warning")
        check_complete(cluster, made.goal)
    elif row["stage"] == "failed":
        assert row["verdict"]["state"] == "error"
        check_failed(cluster, made, row["status"])
    else:
        assert (made.fault, row["verdict"]["state"]) == ("cancel", "warning")
    return f"{row['stage']}{'' if is_disturbed else ' before the fault'}: {row['status']}"


@pytest.mark.blocking("ceph20", cases="seed00 seed01 seed16")
@pytest.mark.parametrize("seed", range(40), ids="seed{:02}".format)
def test_a_movement_is_refused_or_confirmed_or_stops_for_a_true_reason(
    small_site, small_cluster, seed
):
    cluster, made = small_cluster, case(seed, WEIGHT)
    print(f"\n{made.family}, {made.fault} while {made.stage}, {made.fullest:.0%} full: {made.goal}")
    cluster.arrange(made.map, first_pool=2 + 2 * seed)
    make_peculiar(cluster, made)
    settings = cluster.settings()
    assert max(cluster.fills().values()) < BACKFILLFULL, "The test itself has overfilled an OSD"
    try:
        with cluster.measuring() as fills:
            print("OUTCOME", seed, carry_out(small_site, cluster, made), flush=True)
            if made.fault == "balancer on":
                cluster.command("balancer off")
            cluster.wait_until_quiet()
    finally:
        cancel_last(small_site)
    after = cluster.settings()
    if made.fault == "pool deleted":  # its mode has gone with it
        assert Counter(after.pop("autoscaler")) <= Counter(settings.pop("autoscaler"))
    assert after == settings
    # Ceph itself moves the PGs of an OSD that is marked out, which can overfill such a tiny OSD
    overfilled = {osd for osd, fill in fills.items() if fill >= BACKFILLFULL}
    assert overfilled <= cluster.heirs, fills
    assert cluster.damaged() == []
