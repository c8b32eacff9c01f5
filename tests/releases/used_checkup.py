"""An accepted finding and a past state on the demo of a release."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from calamari_demo.api_client import ApiClient

from .replies import Replies
from .used_server import UsedServer, done, wait

PAST = "osd", "pool", "crush_node", "crush_rule", "config_option"


def _time(later: timedelta = timedelta()) -> str:
    """It needs no quoting in a URL, so it moves to the present with all other times."""
    return f"{datetime.now(UTC) + later:%Y-%m-%dT%H:%M:%S.%fZ}"


def accept_and_change(used: UsedServer) -> None:
    def rows(path: str) -> list[Any]:
        return used.otto.rows(used.path(path))

    finding = wait("a finding", lambda: rows("finding?check=cannot_heal"))[0]["id"]
    acceptance = {"reason": "A fourth host is ordered", "until": _time(timedelta(days=90))}
    assert used.otto.post(used.path(f"finding/{finding}/accept"), acceptance).status_code == 204
    since = _time()
    option = {"who": "osd", "name": "osd_max_scrubs", "value": "2"}
    used.carried_out(used.admin.post(used.path("config_option"), option))
    used.carried_out(used.otto.patch(used.path("osd/2"), {"reweight": 0.8}))
    changed = {"config_option:osd:osd_max_scrubs", "osd:2:reweight"}
    wait("the history", lambda: changed <= {it["id"] for it in rows(f"difference?since={since}")})
    used.secrets["checkup"] = {"finding": finding, "since": since, "until": _time()}


def replies(client: ApiClient, facts: dict[str, Any]) -> Replies:
    """Of a finding only the acceptance is stored: its texts may change."""

    def get(path: str) -> Any:
        return done(client.get(f"cluster/{facts['fsid']}/{path}"))

    given = facts["checkup"]
    finding = "finding/{finding}".format(**given)
    paths = [f"{name}?at={given['since']}" for name in PAST]
    paths.append("difference?since={since}&until={until}".format(**given))
    found = {path: get(path) for path in paths} | {finding: {"accepted": get(finding)["accepted"]}}
    return {f"cluster/{{fsid}}/{path}": reply for path, reply in found.items()}
