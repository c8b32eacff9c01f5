"""Writing down what a used server of a release has kept: `c1b455f/` and the like are made by this."""

from __future__ import annotations

import json
import platform
import re
import shutil
import socket
import tarfile
import tempfile
import time
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster

from . import (
    database_text,
    used_accounts,
    used_checkup,
    used_incident,
    used_operations,
    used_report,
    used_storage,
)
from .opened_server import HOME, OpenedServer
from .released import json_of, write_lines
from .replies import Replies, all_replies, common
from .series_names import general
from .used_server import PASSWORD, UsedServer
from .used_standby import keep_postgresql

KEPT_SERIES = (
    "ceph/cluster/*/client_io/*.wsp",
    "ceph/cluster/*/df/total*bytes.wsp",
    "ceph/cluster/*/health/*.wsp",
    "ceph/cluster/*/pool/*/stored.wsp",
    "ceph/cluster/*/osd/0/osd/op*_latency/last_interval_avg.wsp",
    "servers/node1_*/cpu/total/*.wsp",
    "servers/node1_*/loadavg/*.wsp",
)
"""Whisper files of each kind of retention: a server has thousands, all alike."""
SETTLING = 120
"""Seconds in which a server finds its agents silent, and evaluates its alert rules."""
STEPS: tuple[Callable[[UsedServer], None], ...] = (
    UsedServer.add_people,
    used_accounts.limit,
    used_storage.declare,
    used_storage.change,
    used_storage.schedule_and_sample,
    UsedServer.use,
    used_checkup.accept_and_change,
    used_incident.pause_and_close,
    used_operations.pause_a_movement,
    used_operations.reserve_a_host,
    used_report.record_and_order,
    used_accounts.sign_on,
    used_accounts.mistype_a_password,
)


def write_data(tree: Path, target: Path) -> None:
    """Use a server of the release in `tree`, and keep what it leaves in `target`."""
    with tempfile.TemporaryDirectory(prefix="cal-", dir="/tmp") as name:
        used = UsedServer(tree, Path(name) / "used")
        with (
            used.running(),
            used_storage.storage_daemons(CephCluster.open(used.directory / "ceph")),
        ):
            for step in STEPS:
                step(used)
            _keep(used, target)
            keep_postgresql(used, target)
        make_anonymous(target, used.directory, used.tree, used.ports)


def data_replies(server: OpenedServer, facts: dict[str, Any], tree: Path) -> Replies:
    susan = server.login("susan", PASSWORD)
    found = all_replies(susan, facts["fsid"]) | used_checkup.replies(susan, facts)
    found |= used_report.replies(susan, facts)
    return found | used_incident.replies(susan, facts) | used_operations.replies(susan, facts)


def _keep(used: UsedServer, target: Path) -> None:
    """Database, settings, a key, whisper files, and the journal of the minion that has one."""
    home = used.directory
    facts = {"unfinished": used.break_off(), "fsid": used.fsid, **used.secrets}
    made_at = datetime.now(UTC).isoformat(timespec="seconds")
    target.mkdir()
    (target / "credentials.json").write_text(
        json.dumps({"made_at": made_at, **facts}, indent=1) + "\n"
    )
    database_text.write(home / "state/calamari.db", target)
    shutil.copy(home / "calamari.conf", target)
    shutil.copy(home / "state/secret.key", target)
    entries = {
        file.name: json.loads(file.read_text())
        for journal in used.journals()
        for file in sorted(journal.glob("*.json"))
    }
    write_lines(target / "journal.json", entries)
    whisper = home / "state/graphite/whisper"
    kept = [file for pattern in KEPT_SERIES for file in sorted(whisper.glob(pattern))]
    with tarfile.open(target / "whisper.tar.xz", "w:xz") as archive:
        for file in kept:
            archive.add(file, file.relative_to(whisper), filter=_nobodys)
    files = (str(file.relative_to(whisper)) for file in whisper.rglob("*.wsp"))
    series = general({name.removesuffix(".wsp").replace("/", ".") for name in files})
    (target.parent / "series.txt").write_text("".join(f"{name}\n" for name in series))
    make_anonymous(target, used.directory, used.tree, used.ports)


def _nobodys(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def make_anonymous(target: Path, home: Path, tree: Path, used_ports: Mapping[int, int]) -> None:
    """Take this machine's names and places out of the files in `target`."""
    names = {
        str(home): HOME,
        str(tree): "/opt/calamari",
        socket.gethostname(): "calamari",
        platform.release(): "6.1.0",
        platform.version(): "#1 SMP",
        **{f"127.0.0.1:{ours}": f"127.0.0.1:{told}" for ours, told in used_ports.items()},
    }
    for file in target.rglob("*"):
        if file.suffix in (".jsonl", ".conf", ".json"):
            text = file.read_text()
            for ours, told in names.items():
                text = re.sub(rf"(?<!\w){re.escape(ours)}(?!\w)", told, text)
            file.write_text(text)


def keep_replies(tree: Path, target: Path, ask: Callable[..., Replies]) -> None:
    """What the release itself tells of this data, twice, without what has to do with the hour."""
    band, facts = ports.claim_band(600), json_of(target / "credentials.json")
    told = []
    try:
        for delay in (0, SETTLING):
            with tempfile.TemporaryDirectory(prefix="cal-", dir="/tmp") as name:
                server = OpenedServer(Path(name), band.start, tree / ".venv/bin/python")
                rows = server.with_own_monitors((target / "rows.jsonl").read_text())
                unpack(target, server.directory, rows)
                server.settle()
                with server.running():
                    time.sleep(delay)
                    told.append(ask(server, facts, tree))
    finally:
        band.release()
    text = server.with_stored_monitors(json.dumps(common(*told)))
    write_lines(target / "replies.json", json.loads(text))


def unpack(data: Path, directory: Path, rows: str) -> None:
    """Lay out a part as the release left it; the database as SQLite, with these rows.

    The tables of all parts are those in `data/`. So is the secret key, unless the part has its own.
    """
    state, shared = directory / "state", data.parent / "data"
    (state / "graphite/whisper").mkdir(parents=True)
    shutil.copy(data / "calamari.conf", directory)
    for secret in (shared / "secret.key", *data.glob("secret.key"), *data.glob("mgr.pem")):
        Path(shutil.copy(secret, state)).chmod(0o600)
    for packed in data.glob("whisper.tar.xz"):
        with tarfile.open(packed) as archive:
            archive.extractall(state / "graphite/whisper")
    database_text.load_into_sqlite(shared, rows, state / "calamari.db")
