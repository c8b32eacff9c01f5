"""Two carbon-caches behind carbon-c-relay, and one graphite-web over both (docs/metrics.md)."""

from __future__ import annotations

import time
from collections.abc import Iterator
from urllib.parse import quote

import pytest

from calamari_demo import ports, processes
from calamari_demo.api_client import ApiClient
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import NewPath

from .carbons import Carbons

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

SERIES = [f"ceph.cluster.f.osd.{number}.osd.op_r" for number in range(60)]
INTERVAL = 60


@pytest.fixture
def carbons(new_path: NewPath) -> Iterator[Carbons]:
    band = ports.claim_band(600)
    directory = new_path("relayed")
    directory.mkdir()
    made = Carbons(directory, band.start, ("a", "b"))
    made.configure()
    for name in ("a", "b"):
        made.start(name)
    made.start_relay()
    yield made
    made.stop_all()
    band.release()


@pytest.fixture
def admin(carbons: Carbons) -> Iterator[ApiClient]:
    """The web of a server over that store; for its graphs it needs neither cthulhu nor Salt."""
    server = CalamariServer(
        carbons.directory / "srv",
        carbons.port + 50,
        carbons.directory / "no-salt",
        {
            "graphite": {**carbons.settings, "storage_path": str(carbons.config.graphite_path)},
            "calamari_web": {"workers": "1"},
        },
    )
    server.configure()
    server.initialize()
    server.launch("web")
    assert processes.wait_until(lambda: not ports.is_free(server.port), 60)
    yield server.admin()
    server.stop()


def relay_reaches_both(carbons: Carbons) -> bool:
    """It notices that a cache has ended by what it sends there, and that is lost."""
    probes = [f"calamari.probe.{number}" for number in range(8)]
    carbons.send([(name, 1) for name in probes])
    return all(carbons.in_memory(name, probes) for name in ("a", "b"))


def test_both_caches_share_the_series_and_one_graphite_web_shows_all_also_what_is_in_memory(
    carbons: Carbons, admin: ApiClient
) -> None:
    now = int(time.time()) // INTERVAL * INTERVAL
    carbons.send([(name, 1) for name in SERIES], now - 3 * INTERVAL)
    for name in SERIES:
        carbons.wait_on_disk(name, 1)

    # From now on each writes one series in a second: the rest stays in its memory
    carbons.stop()
    carbons.write_files({"MAX_UPDATES_PER_SECOND = inf": "MAX_UPDATES_PER_SECOND = 1"})
    for name in ("a", "b"):
        carbons.start(name)
    assert processes.wait_until(lambda: relay_reaches_both(carbons), 30, 0.5)
    carbons.send([(name, 2) for name in SERIES], now - INTERVAL)
    held: dict[str, set[str]] = {}

    def both_hold_a_share() -> bool:
        held.update({name: carbons.in_memory(name, SERIES) for name in ("a", "b")})
        return min(len(names) for names in held.values()) >= len(SERIES) // 5

    assert processes.wait_until(both_hold_a_share, 20), held
    assert held["a"].isdisjoint(held["b"])

    found = admin.get(f"/graphite/metrics/find?query={quote('ceph.cluster.f.osd.*')}").json()
    assert len(found) == len(SERIES)

    def shown() -> dict[str, list[float]]:
        target = quote("ceph.cluster.f.osd.*.osd.op_r")
        url = f"/graphite/render?target={target}&format=json&from=-10min&noCache=1"
        return {
            row["target"]: [value for value, _ in row["datapoints"] if value is not None]
            for row in admin.get(url).json()
        }

    def lacking() -> list[str]:
        points = shown()
        return [name for name in SERIES if points.get(name) != [1.0, 2.0]]

    # carbon takes a series out of its memory before it waits for its turn to write it: one of
    # each cache can be neither here nor there.
    complete = processes.wait_until(lambda: len(lacking()) <= 2, 20, 0.2)
    on_disk = sum(2.0 in carbons.on_disk(name) for name in SERIES)
    assert complete, lacking()
    assert on_disk < len(SERIES), "some of it was only in memory"
