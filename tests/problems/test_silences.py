"""A problem reaches a real Alertmanager when its silence ends."""

from __future__ import annotations

import pytest

from tests.fixtures.changes import wait_until_it_knows_enough
from tests.fixtures.connected import osd_held_down

from .night import alertmanager, target

pytestmark = [pytest.mark.slow, pytest.mark.smoke]


def test_a_silenced_outage_is_listed_and_sent_only_afterwards(calamari, command_line, new_path):
    def outages():
        alerts = manager.named("CalamariProblem")
        return [alert for alert in alerts if "osd.1" in alert["annotations"]["summary"]]

    wait_until_it_knows_enough(calamari)
    with (
        alertmanager(new_path("alertmanager"), calamari) as manager,
        target(calamari, "pager", "alertmanager", manager.url),
    ):
        assert "no host nod" in command_line(
            "silence", "create", "--host=nod", "--for=1h", "--reason=typo", status=1
        )
        silence = command_line("silence", "create", "--for=1h", "--reason=new disks").split()[2]
        try:
            with osd_held_down(calamari.cluster, 1):
                calamari.wait_for(lambda: "osd.1" in command_line("problems"), 60, 0.5)
                assert f"silenced by {silence}" in command_line("problems")
                assert manager.named("CalamariProblem") == []
                command_line("silence", "end", silence)
                (alert,) = calamari.wait_for(outages)
        finally:
            calamari.admin.delete(f"silence/{silence}")
        assert alert["labels"]["fsid"] == calamari.fsid
        assert manager.named("CalamariHeartbeat")
        assert "The test worked" in command_line("alert", "target", "test", "pager")
