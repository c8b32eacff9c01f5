from __future__ import annotations

import pytest

from calamari_agent.log_lines import LogReader

AUDIT = "from='client.? 127.0.0.1:0/1' entity='client.admin' cmd={}: {}"


@pytest.mark.parametrize(
    "prefix",
    ["status", "osd dump", "osd tree", "osd metadata", "osd crush dump", "osd getcrushmap",
     "pg dump", "health", "quorum_status", "mon dump", "fs dump", "osd pool get", "config get"],
)  # fmt: skip
def test_commands_that_read_never_wake_the_watch(prefix: str) -> None:
    line = AUDIT.format(f'[{{"prefix": "{prefix}", "format": "json"}}]', "dispatch")
    assert LogReader().read(line) is None


@pytest.mark.parametrize(
    "prefix", ["osd out", "osd in", "osd pool create", "osd pool set", "osd set", "mon add"]
)
@pytest.mark.parametrize("end", ["dispatch", "finished"])
def test_commands_that_write_wake_it_twice(prefix: str, end: str) -> None:
    assert LogReader().read(AUDIT.format(f'\'[{{"prefix":"{prefix}"}}]\'', end)) == "command"


@pytest.mark.parametrize(
    "words",
    ["cmd='mon_status' args=[json]: dispatch", "cmd=mon_status args=[json]: finished",
     "cmd='config show' args=[json]: dispatch", "cmd='version' args=[]: dispatch"],
)  # fmt: skip
def test_questions_to_an_admin_socket_never_wake_it(words: str) -> None:
    line = f"from='admin socket' entity='admin socket' {words}"
    assert LogReader().read(line) is None


def test_an_option_set_by_an_admin_socket_wakes_it() -> None:
    line = "from='admin socket' entity='admin socket' cmd='config set' args=[json]: finished"
    assert LogReader().read(line) == "config"


def test_a_changed_option_is_reported_apart() -> None:
    line = AUDIT.format('[{"prefix":"config set","name":"x"}]', "finished")
    assert LogReader().read(line) == "config"


def test_placement_group_reports_wake_it_only_when_states_change() -> None:
    reader = LogReader()
    same = "pgmap v{}: 33 pgs: 33 active+clean; 0 B data, {} KiB used, 3.0 GiB / 3 GiB avail"
    assert reader.read(same.format(1, 224)) == "change"
    assert reader.read(same.format(2, 998)) is None
    assert reader.read("pgmap v3: 33 pgs: 13 peering, 20 active+clean; 0 B data") == "change"
    assert reader.read(same.format(4, 224)) == "change"


def test_a_new_osd_map_and_an_election_wake_it() -> None:
    assert LogReader().read("osdmap e24: 3 total, 3 up, 2 in") == "change"
    assert LogReader().read("mon.a calling monitor election") == "change"
