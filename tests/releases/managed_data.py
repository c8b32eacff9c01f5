"""Writing down what a release keeps of the clusters that it runs: `managed/` is made by this."""

from __future__ import annotations

import json
import shutil
import socket
import tempfile
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from calamari_demo import processes

from . import database_text, host_files, used_operations
from .data import make_anonymous
from .opened_server import MGR_PORT, OpenedServer
from .orchestrator_calls import mgr_module
from .released import write_lines
from .replies import Replies, lasting
from .used_rack import UsedRack
from .used_server import PASSWORD, done

ROUTES = (
    *("cluster_spec", "cluster_spec/lab/history", "daemon_type", "disk", "host", "orchestrator"),
    *("cluster/{fsid}/daemon", "cluster/{fsid}/osd_removal", "cluster/{fsid}/service"),
)
MODULE = "module:"
"""Begins the calls of the managers' module among the paths of `replies.json`."""
MODULE_CALLS = (
    *("orch/get_hosts", "orch/get_inventory", "orch/describe_service"),
    *("orch/list_daemons", "orch/remove_osds_status", "orch/upgrade_status"),
)


def write_managed(tree: Path, target: Path) -> None:
    """Use a rack of the release in `tree`, and keep what it leaves in `target`, beside `data/`."""
    with tempfile.TemporaryDirectory(prefix="cal-", dir="/tmp") as name:
        used = UsedRack(tree, Path(name) / "rack")
        with used.running():
            used.grow()
            used.pause_a_rolling_reboot()
            used.leave_work()
            keep_server(used, target)
            used.finish_host()
            keep_host(used, target)


def keep_server(used: UsedRack, target: Path) -> None:
    target.mkdir()
    write_lines(target / "events.json", used.last_events())
    facts = {"made_at": datetime.now(UTC).isoformat(timespec="seconds"), **used.facts}
    (target / "credentials.json").write_text(json.dumps(facts, indent=1) + "\n")
    database_text.write(used.server / "state/calamari.db", target)
    (target / "tables.sqlite.sql").unlink()
    shutil.copy(used.server / "state/mgr.pem", target)
    # Without a salt-master, cthulhu has to be told where to listen
    settings = (used.server / "calamari.conf").read_text()
    settings += f"[cthulhu]\nmgr_bind = 127.0.0.1:{MGR_PORT}\n"
    (target / "calamari.conf").write_text(
        settings.replace(str(used.directory / "salt"), "/etc/salt")
    )


def keep_host(used: UsedRack, target: Path) -> None:
    agent = used.agents["n1"]
    kept = {
        "report": agent.ask("ceph_daemon.report", True),
        "systemd": agent.ask("systemd_units"),
        "users": host_files.without_keys(agent.host.run("ceph", "auth", "export").stdout),
        "files": host_files.read(agent.host),
    }
    write_lines(target / "host.json", kept)
    make_anonymous(target, used.server, used.tree, used.ports)


def replies_of(server: OpenedServer, facts: dict[str, Any], tree: Path) -> Replies:
    susan = server.login("susan", PASSWORD)
    found = {path: done(susan.get(path.format(fsid=facts["fsid"]))) for path in ROUTES}
    for service in found["cluster/{fsid}/service"]:
        del service["text"]  # `spec` again, in the order in which the database keeps its keys
    link = link_to(server, facts, tree)
    found |= {MODULE + name: link.call(name, {}) for name in MODULE_CALLS}
    link.close()
    return dict(lasting(found)) | used_operations.replies(susan, facts)


def link_to(server: OpenedServer, facts: dict[str, Any], tree: Path) -> Any:
    """As the managers call cthulhu, with the token and the fingerprint that they were given then."""
    module = mgr_module(tree, "link")
    module.LIMIT = 30  # nobody's `ceph orch` waits here, and the machine is busy
    told = {**json.loads(facts["link"]), "host": "127.0.0.1", "port": server.mgr_port}
    assert processes.wait_until(lambda: _listens(server.mgr_port), 60)
    return module.Link(json.dumps(told), facts["fsid"])


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
