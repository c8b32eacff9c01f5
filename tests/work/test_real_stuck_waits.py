"""Waits and incidents give the reason of PGs that stay unclean, on six real OSDs on three hosts."""

from __future__ import annotations

import pytest

from tests.fixtures.connected import connected
from tests.unclean.lab import small_cluster
from tests.unclean.layouts import Layout, Pool, real_hosts
from tests.unclean.test_ordinary_troubles import (
    both_replicas_purged,
    on_two_hosts,
    only_target_too_full,
    shards,
)

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


class Site:
    def __init__(self, lab, calamari):
        self.lab, self.calamari = lab, calamari

    def get(self, path):
        return self.calamari.admin.get(self.calamari.cluster_path(path)).json()

    def post(self, path, **body):
        return self.calamari.admin.post(self.calamari.cluster_path(path), body)

    def until(self, read, condition):
        """Return the first value of `read` that meets the condition."""
        seen = []

        def is_met():
            seen.append(read())
            return seen[-1] and condition(seen[-1])

        try:
            self.calamari.wait_for(is_met, 180, 1)
        finally:
            print(seen[-1])
        return seen[-1]

    def work(self, kind):
        rows = self.calamari.admin.get("work").json()
        return next((row for row in rows if row["kind"] == kind), None)

    def stuck(self, kind):
        """Return the status of this work, once it needs a person."""
        row = self.until(lambda: self.work(kind), lambda row: row["state"] == "needs_person")
        return row["status"]

    def incident(self, words):
        """Return the open incident, once its first suspect has a reason with these words."""

        def has_words(row):
            return row["suspects"] and words in str(row["suspects"][0]["reasons"])

        return self.until(lambda: next(iter(self.open_incidents()), None), has_words)

    def open_incidents(self):
        return [row for row in self.get("incident") if row["ended_at"] is None]


@pytest.fixture(scope="module")
def started(bare, new_path):
    with (
        small_cluster(new_path("waits"), 6, 3) as lab,
        connected(bare, lab.ceph, "manage") as calamari,
    ):
        yield Site(lab, calamari)


@pytest.fixture
def site(started):
    started.lab.build(Layout(real_hosts(6, 3), pools=[Pool("p", 16, objects_per_pg=16)]))
    started.lab.set_option("global", "mon_pg_stuck_threshold", 15)
    started.calamari.wait_for(lambda: not started.lab.unclean(), 90, 1, "a clean start")
    yield started
    for row in started.get("host_reservation"):
        started.post(f"host_reservation/{row['id']}/cancel")
    for row in started.open_incidents():
        started.post(f"incident/{row['id']}/close")


@pytest.mark.parametrize(
    ("make", "words"),
    [
        (on_two_hosts, "needs 3 hosts for 3 replicas, and finds only 2: node3 has no OSDs"),
        (shards(2, 2), "needs 4 hosts for 4 shards, and finds only 3"),
        (shards(4, 2), "needs 6 hosts for 6 shards, and finds only 3"),
    ],
    ids=["two-hosts", "2+2", "4+2"],
)
def test_a_reservation_is_refused_if_crush_cannot_fill_the_pgs(site, make, words):
    make(site.lab)
    # Until the new PGs have reported, a reservation is rightly queued
    site.lab.until(lambda: all(pg.acting for pg in site.lab.pgs().values()), "reports")
    site.lab.until(lambda: "peering" not in str(site.lab.unclean()), "the end of peering")
    reply = site.post("host_reservation", host="node2")
    print(reply.text)
    assert reply.status_code == 409
    assert words in reply.json()["detail"]
    assert "Waiting for peering" not in reply.text


def test_a_new_pool_with_too_many_shards_is_not_blamed_on_the_tunables(site):
    shards(4, 2)(site.lab)
    incident = site.incident("needs 6 hosts for 6 shards")
    assert "tunables" not in str(incident)
    assert incident["suspects"][0]["advice"].startswith("Add 3 hosts")


def test_a_reservation_needs_a_person_until_the_cause_is_cured_but_not_for_its_own_host(site):
    site.lab.run("osd set", key="noout")
    site.lab.stop(0)
    path = f"host_reservation/{site.post('host_reservation', host='node2').json()['id']}"
    assert "the flag noout is set. Start osd.0" in site.stuck("host_reservation")
    site.lab.run("osd unset", key="noout")
    site.lab.mark("out", 0)
    site.until(lambda: site.get(path), lambda row: row["state"] == "granted")
    site.lab.stop(1, 4)
    site.lab.write("p", 64)
    site.lab.start(1, 4)
    assert site.post(f"{path}/release", finished=True).status_code == 200
    states = set()

    def has_ended(row):
        states.add((site.work("host_reservation") or {}).get("state"))
        return row["ended_at"]

    site.until(lambda: site.get(path), has_ended)
    assert "needs_person" not in states


def test_a_split_that_a_flag_holds_needs_a_person_and_ends_without_the_flag(site):
    site.lab.run("osd set", key="nobackfill")
    number = site.lab.pools()["p"]["pool"]
    site.until(lambda: site.get(f"pool/{number}"), lambda row: "pg_num" in row)
    reply = site.calamari.admin.patch(site.calamari.cluster_path(f"pool/{number}"), {"pg_num": 32})
    assert "Unset the flag nobackfill" in site.stuck("request")
    site.lab.run("osd unset", key="nobackfill")
    request = f"request/{reply.json()['request_id']}"
    row = site.until(lambda: site.get(request), lambda row: row["completed_at"])
    assert not row["error"]


def test_a_movement_needs_a_person_while_an_osd_stays_down(site):
    site.lab.run("osd set-require-min-compat-client", version="luminous")
    site.lab.run("osd set", key="noout")
    site.lab.stop(0)
    reply = site.post("movement", kind="change", drain=["osd.1"], accept_risks=["unpaced"])
    assert reply.status_code == 201, reply.text
    assert "Start osd.0" in site.stuck("movement")
    site.lab.start(0)
    site.until(lambda: site.get(f"movement/{reply.json()['id']}"), lambda row: row["ended_at"])


def test_the_incident_of_a_full_target_names_it_and_has_the_sign_of_its_problem(site):
    only_target_too_full(site.lab)
    incident = site.incident("osd.3 on node1 has no room")
    assert "Mark osd.0 in" in incident["suspects"][0]["advice"]
    assert "PG_BACKFILL_FULL" in [sign.partition(":")[0] for sign in incident["signs"]]


def test_the_incident_of_purged_copies_says_what_is_left_to_do(site):
    both_replicas_purged(site.lab)
    advice = site.incident("OSDs that have been removed")["suspects"][0]["advice"]
    assert "force-create-pg" in advice
    assert "query" not in advice
