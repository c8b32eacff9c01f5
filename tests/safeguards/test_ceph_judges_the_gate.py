"""Seeded changes that accept no risk do no harm to real clients, and ordinary ones are not refused."""

from __future__ import annotations

import time
from collections import Counter
from contextlib import ExitStack, closing, contextmanager

import pytest

from calamari_demo import storage
from calamari_demo.api_client import ApiClient
from tests.fixtures.connected import bare_server
from tests.fixtures.lived_in import lived_in
from tests.fixtures.seeds import seeded

from .clients import Clients
from .entry_points import ACCEPTED, INVALID, REFUSED, EntryPoints
from .seeded_changes import Arbitrary, Ordinary

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(5400)]

A_MINUTE = 60


@contextmanager
def site_with_clients(new_path, has_troubles):
    with ExitStack() as stack:
        server = stack.enter_context(bare_server(new_path("bare")))
        site = stack.enter_context(lived_in(server, new_path("lived"), "storage", has_troubles))
        # The gate waits 35 s for a gateway that hangs
        cookies, site.admin = site.admin.cookies, ApiClient(site.url, 150)
        site.admin.cookies = cookies
        gateway = stack.enter_context(storage.gateway(site.cluster))
        clients = stack.enter_context(closing(Clients(site.cluster, new_path("clients"), gateway)))
        clients.check()
        site.wait_for(lambda: site.admin.get(site.cluster_path("bucket")).status_code == 200, 120)
        yield site, clients


def make_changes(site, generator, count, directory, monkeypatch):
    """Yield each change with its outcome, once its requests have ended."""
    entry_points = EntryPoints(site, directory, monkeypatch)
    for number in range(count):
        call = generator.next()
        way = generator.random.choice(entry_points.ways_for(call))
        outcome, said = way(call)
        site.wait_for(lambda: not running_requests(site), 240, 0.2, why=str(call))
        print(f"{number} {way.__name__} {outcome} {call!s:.200}", flush=True)
        if outcome != ACCEPTED:
            print(f"    {' '.join(said.split()):.400}")
        yield call, outcome


def running_requests(site):
    """One that only waits for PGs to move has done its work."""
    rows = site.admin.get("request?state=submitted").json()["results"]
    return [row for row in rows if row["phase"] != "verifying"]


def test_no_accepted_change_harms_a_client_that_it_has_not_named(new_path, tmp_path, monkeypatch):
    outcomes = Counter()
    with site_with_clients(new_path, has_troubles=True) as (site, clients):
        generator = Arbitrary(site, clients, seeded("arbitrary"))
        for call, outcome in make_changes(site, generator, 300, tmp_path, monkeypatch):
            outcomes[outcome] += 1
            if outcome == ACCEPTED:
                clients.replace_named(*call.object)
                # This also judges each change of the last minute once more
                clients.check()
        time.sleep(A_MINUTE)
        clients.of["cephfs"].mount()
        clients.check()
    print(outcomes)
    assert min(outcomes[ACCEPTED], outcomes[REFUSED]) > 50


@pytest.mark.parametrize("has_troubles", [False, True], ids=["clean", "lived_in"])
def test_ordinary_changes_are_not_refused(new_path, tmp_path, monkeypatch, has_troubles):
    with site_with_clients(new_path, has_troubles) as (site, clients):
        generator = Ordinary(site, clients, seeded(f"ordinary {has_troubles}"))
        made = [*make_changes(site, generator, 200, tmp_path, monkeypatch)]
        clients.check()
    print(Counter(outcome for _, outcome in made))
    assert len([call for call, outcome in made if outcome == REFUSED]) <= 2
    assert len([call for call, outcome in made if outcome == INVALID]) <= 20
