"""Writing down what a release keeps of clusters that it reaches by keys: `connected/` is made by this."""

from __future__ import annotations

import json
import shutil
import tempfile
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.two_sites import two_sites

from . import database_text, used_drain, used_operations
from .data import make_anonymous
from .opened_server import CARBON_PORT, MONITOR_PORTS, QUERY_PORT, WEB_PORT, OpenedServer
from .released import REPOSITORY
from .replies import Replies
from .used_server import PASSWORD, done
from .used_sites import UsedSites

STEPS: tuple[Callable[[UsedSites], None], ...] = (
    UsedSites.use_the_shipped_settings,
    UsedSites.note_the_keys,
    UsedSites.add_a_user,
    UsedSites.set_up_and_drill,
    UsedSites.switch_and_fail_over,
    UsedSites.hold_settings,
    UsedSites.pause_and_fail_back,
    UsedSites.label,
    UsedSites.raise_the_full_ratio,
    UsedSites.add_targets,
    UsedSites.tell_problems,
    UsedSites.add_silences,
    UsedSites.wait_for_the_report,
)
DERIVED = {
    "cluster": ("health_verdict",),
    "connection": ("state", "verdict", "health_verdict", "problems"),
    "notification_target": (),
    "silence": (),
    "cluster/berlin/raised_ratio": (),
    "work": ("status",),
    "work_pause": (),
    "recovery_plan": ("verdict", "checks", "operation"),
    "recovery_plan/vms/images": ("verdict",),
    "recovery_plan/vms/operations": (),
}
"""The paths that are asked, each with those fields of its rows that are not stored."""


def write_connected(tree: Path, target: Path) -> None:
    """Use a server with three connections, and keep what it leaves in `target`, beside `data/`.

    The clusters are destroyed afterwards, so their keys open nothing.
    """
    if tree != REPOSITORY:
        raise SystemExit(f"The fixtures start this clone's code: record {target.name} in {tree}")
    with (
        tempfile.TemporaryDirectory(prefix="cal-", dir="/tmp") as name,
        two_sites(Path(name)) as sites,
    ):
        used = UsedSites(*sites)
        for step in STEPS:
            step(used)
        with used_drain.sparing_the_clients(used, Path(name) / "hamburg") as hamburg:
            _keep(used, [used.berlin.ceph, used.munich.ceph, hamburg], target)


def _keep(used: UsedSites, clusters: list[CephCluster], target: Path) -> None:
    server = used.berlin.server.server
    home = server.directory
    processes.end(home, ["web", "cthulhu"])
    target.mkdir()
    facts = {"made_at": datetime.now(UTC).isoformat(timespec="seconds"), **used.facts}
    (target / "credentials.json").write_text(json.dumps(facts, indent=1) + "\n")
    database_text.write(home / "state/calamari.db", target)
    (target / "tables.sqlite.sql").unlink()
    shutil.copyfile(home / "state/secret.key", target / "secret.key")
    settings = server.config.read_text().replace(
        str(used.berlin.server.salt.directory), "/etc/salt"
    )
    (target / "calamari.conf").write_text(settings)
    carbon, _, query = server.carbon_ports()
    monitors = [port for ceph in clusters for port in ceph.spec.mon_ports()]
    used_ports = {server.port: WEB_PORT, carbon: CARBON_PORT, query: QUERY_PORT}
    used_ports |= dict(zip(monitors, MONITOR_PORTS, strict=True))
    make_anonymous(target, home, REPOSITORY, used_ports)
    make_anonymous(target, used.berlin.ceph.directory.parent, REPOSITORY, {})


def connected_replies(server: OpenedServer, facts: dict[str, Any], tree: Path) -> Replies:
    susan = server.login("susan", PASSWORD)
    found = {
        path: [
            {name: value for name, value in row.items() if name not in derived}
            for row in done(susan.get(path))
        ]
        for path, derived in DERIVED.items()
    }
    found |= used_operations.replies(susan, facts)
    return found | used_drain.replies(susan)
