"""Placement groups through the REST API, beside what the `ceph` tool tells of them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import carried_out, ceph_json, create_pool, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    calamari.cluster.wait_for_health()
    yield
    calamari.cluster.wait_for_health()


def ceph_rows(calamari: Calamari, pool: int | None = None) -> list[dict[str, Any]]:
    """What the list must be, made of `ceph pg dump pgs_brief`."""
    names = {row["poolnum"]: row["poolname"] for row in ceph_json(calamari, "osd", "lspools")}
    dump = ceph_json(calamari, "pg", "dump", "pgs_brief")
    rows = []
    for row in dump["pg_stats"] if isinstance(dump, dict) else dump:
        number, _, group = row["pgid"].partition(".")
        place = (int(number), int(group, 16))
        shown = {"id": row["pgid"], "pool": names[int(number)]}
        kept = ("state", "up", "acting", "up_primary", "acting_primary")
        rows.append((place, shown | {name: row[name] for name in kept}))
    return [row for place, row in sorted(rows) if pool in (None, place[0])]


def get(calamari: Calamari, path: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply
    return reply.json()


def ids(calamari: Calamari, path: str) -> set[str]:
    return {row["id"] for row in get(calamari, path)}


def agrees(calamari: Calamari, path: str, pool: int | None = None) -> None:
    """At rest, which a scrub that starts by itself disturbs for a moment."""
    calamari.wait_for(lambda: get(calamari, path) == ceph_rows(calamari, pool), 30, why=path)


def test_the_lists_are_those_of_the_ceph_tool(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(calamari, pool_name, pg_num=20)["id"]
    agrees(calamari, "pg")
    agrees(calamari, f"pool/{pool}/pg", pool)
    agrees(calamari, f"pg?pool={pool}", pool)
    assert len(get(calamari, f"pool/{pool}/pg")) == 20


@pytest.mark.smoke
def test_a_list_says_how_old_it_is(calamari: Calamari) -> None:
    reply = calamari.admin.get(calamari.cluster_path("pg?limit=1"))
    assert 0 <= float(reply.headers["X-Calamari-Age"]) < 90
    assert reply.headers["X-Calamari-Stale"] == "false"
    assert reply.headers["X-Calamari-Version"].startswith("pg_summary=")


def test_pages_are_walked_by_cursor_and_by_number(calamari: Calamari) -> None:
    # Pools of the tests before may just be on their way out.
    agrees(calamari, "pg")
    every = [row["id"] for row in get(calamari, "pg")]
    walked, path = [], calamari.cluster_path("pg?limit=7")
    while path:
        page = calamari.admin.get(path).json()
        assert page["count"] == len(every)
        walked += [row["id"] for row in page["results"]]
        path = page["next"].partition("/api/v2/")[2] if page["next"] else ""
    assert walked == every
    assert [row["id"] for row in get(calamari, "pg?page=3&page_size=5")["results"]] == every[10:15]


def test_a_word_of_the_state_and_a_whole_state_filter(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(calamari, pool_name, pg_num=4)["id"]
    path = f"pool/{pool}/pg"
    calamari.wait_for(lambda: len(get(calamari, f"{path}?state=active%2Bclean")) == 4, 30)
    every = ids(calamari, path)
    assert get(calamari, f"{path}?state=degraded") == []
    assert get(calamari, f"{path}?stuck=true") == []
    assert ids(calamari, f"{path}?stuck=false") == every
    assert ids(calamari, f"{path}?osd=2") == every
    assert ids(calamari, f"{path}?osd=77") == set()
    calamari.ceph("osd", "set", "noout")
    calamari.cluster.stop_daemon("osd.2")
    try:
        calamari.wait_for(
            lambda: (
                [row["state"] for row in get(calamari, f"{path}?state=undersized")]
                == ["active+undersized"] * len(every)
            ),
            60,
        )
        assert get(calamari, f"{path}?state=active%2Bclean") == []
        assert {row["id"] for row in get(calamari, f"{path}?osd=0")} <= every
        calamari.ceph("config", "set", "global", "mon_pg_stuck_threshold", "1")
        calamari.wait_for(lambda: ids(calamari, f"{path}?stuck=true") == every, 30)
        assert get(calamari, f"{path}?stuck=false") == []
        (states,) = (row for row in get(calamari, "pg_states") if row["id"] == pool)
        assert states == get(calamari, f"pg_states/{pool}")
        assert states["states"] == ["active+undersized"]
        assert states["runs"] == [[0, 4]]
    finally:
        calamari.ceph("config", "rm", "global", "mon_pg_stuck_threshold")
        calamari.cluster.start_daemon("osd.2")
        calamari.ceph("osd", "unset", "noout")


def test_scrubs_and_contents_are_told_when_they_are_asked_for(
    calamari: Calamari, pool_name: str
) -> None:
    pool = create_pool(calamari, pool_name, pg_num=2)["id"]
    path = f"pool/{pool}/pg"
    calamari.wait_for(lambda: len(get(calamari, f"{path}?state=active%2Bclean")) == 2, 30)
    told = {row["pgid"]: row for row in ceph_json(calamari, "pg", "ls", str(pool))["pg_stats"]}

    def stamps(word: str) -> set[tuple[str, str]]:
        return {
            (row["id"], row["last_deep_scrub"].replace("+00:00", "+0000"))
            for row in get(calamari, f"{path}?{word}")
        }

    expected = {(pgid, row["last_deep_scrub_stamp"]) for pgid, row in told.items()}
    assert stamps("stats=true") == stamps("sort=-last_scrub") == expected
    assert get(calamari, f"{path}?fields=id,objects,bytes") == [
        {"id": f"{pool}.{number}", "objects": 0, "bytes": 0} for number in range(2)
    ]
    assert get(calamari, f"{path}?last_scrub__lt=2000") == []
    assert "last_scrub" not in get(calamari, path)[0]


def test_one_group_is_shown_with_what_its_primary_tells(calamari: Calamari) -> None:
    row = get(calamari, "pg")[0]
    shown = get(calamari, f"pg/{row['id']}")
    told = ceph_json(calamari, "pg", row["id"], "query")
    assert {name: shown[name] for name in ("id", "pool", "acting_primary")} == {
        name: row[name] for name in ("id", "pool", "acting_primary")
    }
    assert shown["query_error"] is None
    assert shown["query"]["info"]["pgid"] == told["info"]["pgid"]
    assert shown["query"]["info"]["stats"]["acting"] == told["info"]["stats"]["acting"]
    pool = row["id"].partition(".")[0]
    assert get(calamari, f"pool/{pool}/pg/{row['id']}")["id"] == row["id"]
    raw = get(calamari, f"pg/{row['id']}/query")
    assert raw.keys() == told.keys()


@pytest.mark.parametrize("path", ["pg/9999.0", "pg/1.ffff", "pool/9999/pg", "pg/1.ffff/query"])
def test_what_the_cluster_does_not_have_is_not_found(calamari: Calamari, path: str) -> None:
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert (reply.status_code, reply.json()["code"]) == (404, "not_found")


def test_a_group_is_not_found_below_another_pool(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(calamari, pool_name)["id"]
    group = next(row["id"] for row in get(calamari, "pg") if row["pool"] != pool_name)
    assert calamari.admin.get(calamari.cluster_path(f"pool/{pool}/pg/{group}")).status_code == 404
    path = calamari.cluster_path(f"pool/{pool}/pg/{group}/command/scrub")
    assert calamari.admin.post(path).status_code == 404


@pytest.mark.parametrize(
    ("command", "headline", "stamp"),
    [
        ("scrub", "Initiating scrub on ceph-pg", "last_scrub_stamp"),
        ("deep_scrub", "Initiating deep-scrub on ceph-pg", "last_deep_scrub_stamp"),
    ],
)
def test_a_scrub_is_carried_out_by_the_osds(
    calamari: Calamari, pool_name: str, command: str, headline: str, stamp: str
) -> None:
    pool = create_pool(calamari, pool_name, pg_num=1)["id"]
    group = f"{pool}.0"
    calamari.wait_for(
        lambda: calamari.admin.get(calamari.cluster_path(f"pg/{group}")).status_code == 200, 30
    )

    def stamped() -> str:
        found: str = ceph_json(calamari, "pg", group, "query")["info"]["history"][stamp]
        return found

    before = stamped()
    path = calamari.cluster_path(f"pool/{pool}/pg/{group}/command/{command}")
    assert calamari.admin.get(path).json() == {"valid": True}
    row = carried_out(calamari, calamari.admin.post(path))
    assert row["headline"] == headline + group
    calamari.wait_for(lambda: stamped() > before, 90, why=stamp)


def test_valid_commands_are_told_for_the_group_and_unknown_ones_refused(
    calamari: Calamari,
) -> None:
    group = get(calamari, "pg")[0]["id"]
    every = ["scrub", "deep_scrub", "repair"]
    assert get(calamari, "pg/command") == every
    assert get(calamari, f"pg/{group}/command") == {group: {"valid_commands": every}}
    reply = calamari.admin.post(calamari.cluster_path(f"pg/{group}/command/dance"))
    assert (reply.status_code, reply.json()["detail"]) == (403, f"dance not valid on {group}")
