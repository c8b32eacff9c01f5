"""Which lines of the cluster's log are passed on."""

from __future__ import annotations

import pytest

from calamari_agent.log_forward import MAX_BUFFERED, LogForwarder, LogLine, level_of

FSID = "c143247d-2af5-46d8-b3df-6ad2e4e235a2"


def line(message: str, channel: str = "cluster", level: str = "info") -> LogLine:
    return LogLine(1795282859.5, "mon.a", channel, level, message, 7)


def messages(forwarder: LogForwarder) -> list[str]:
    payload = forwarder.payload(FSID)
    return [each["message"] for each in payload["lines"]] if payload else []


def test_lines_of_info_and_worse_are_passed_on_once() -> None:
    forwarder = LogForwarder("client.calamari")
    forwarder.add(line("pgmap v1", level="debug"))
    forwarder.add(line("Health check failed", level="warn"))
    payload = forwarder.payload(FSID)
    assert payload is not None
    assert payload["lines"] == [
        {
            "stamp": 1795282859.5,
            "who": "mon.a",
            "channel": "cluster",
            "level": "warn",
            "message": "Health check failed",
            "seq": 7,
        }
    ]
    assert payload["dropped"] == 0
    assert forwarder.payload(FSID) is None


def test_our_own_commands_are_left_out_and_those_of_others_are_not() -> None:
    forwarder = LogForwarder("client.calamari")
    forwarder.add(line("from='client.1 ' entity='client.calamari' cmd=[]: dispatch", "audit"))
    forwarder.add(line("from='client.2 ' entity='client.admin' cmd=[]: dispatch", "audit"))
    assert len(messages(forwarder)) == 1


def test_a_flood_is_counted_instead_of_passed_on() -> None:
    forwarder = LogForwarder("client.calamari")
    for number in range(5000):
        forwarder.add(line(f"line {number}"))
    payload = forwarder.payload(FSID)
    assert payload is not None
    assert len(payload["lines"]) == MAX_BUFFERED
    assert payload["dropped"] == 5000 - MAX_BUFFERED
    forwarder.add(line("next"))
    later = forwarder.payload(FSID)
    assert later is not None
    assert len(later["lines"]) + later["dropped"] == 1


def test_a_host_that_does_not_lead_forgets() -> None:
    forwarder = LogForwarder("client.calamari")
    forwarder.add(line("something"))
    forwarder.clear()
    assert forwarder.payload(FSID) is None


@pytest.mark.parametrize(
    ("text", "level"), [("[WRN]", "warn"), ("[INF]", "info"), ("err", "error")]
)
def test_levels_have_one_name(text: str, level: str) -> None:
    assert level_of(text) == level
