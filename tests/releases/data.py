"""Writing down what a used server of a release has kept: `c1b455f/` and the like are made by this."""

from __future__ import annotations

import json
import platform
import re
import shutil
import socket
import subprocess
import tarfile
import tempfile
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from pathlib import Path

from calamari_demo import ports
from tests.integration.private_postgres import PrivatePostgres

from . import database_text
from .opened_server import HOME, OpenedServer
from .released import write_lines
from .replies import Replies, all_replies, common
from .series_names import general
from .used_server import PASSWORD, UsedServer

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


def write_data(tree: Path, target: Path) -> None:
    """Use a server of the release in `tree`, and keep what it leaves in `target`."""
    target.mkdir()
    with tempfile.TemporaryDirectory(prefix="cal-", dir="/tmp") as name:
        home = Path(name) / "used"
        used = UsedServer(tree, home)
        with used.running():
            used.use()
            unfinished = used.break_off()
            made_at = datetime.now(UTC).isoformat(timespec="seconds")
            _keep(used, target)
            used.resume_supervisor()
        facts = {"made_at": made_at, "fsid": used.fsid, "unfinished": unfinished}
        (target / "credentials.json").write_text(
            json.dumps({**facts, **used.secrets}, indent=1) + "\n"
        )
        _keep_tables_of_postgresql(tree, Path(name) / "empty", target)
        keep_replies(
            tree,
            Path(name),
            target,
            lambda server: all_replies(server.login("susan", PASSWORD), used.fsid),
        )


def _keep(used: UsedServer, target: Path) -> None:
    """Database, settings, a key, whisper files, and the journal of the minion that has one."""
    home = used.directory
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


def _keep_tables_of_postgresql(tree: Path, empty: Path, target: Path) -> None:
    band = ports.claim_band(600)
    postgres = PrivatePostgres(band.start)
    try:
        postgres.start()
        postgres.create_database()
        empty.mkdir()
        shutil.copy(target / "calamari.conf", empty)
        server = OpenedServer(empty, band.start + 1, tree / ".venv/bin/python")
        server.settle(postgres.url)
        (empty / "state").mkdir()
        server.ctl("initialize", "--admin-username", "admin", "--admin-password", PASSWORD)
        argv = ["pg_dump", "--schema-only", "--no-owner", "--no-privileges", postgres.url]
        said = subprocess.run(argv, check=True, capture_output=True, text=True).stdout
    finally:
        postgres.destroy()
        band.release()
    tables = database_text.tables_of_postgresql(said)
    (target / "tables.postgresql.sql").write_text(tables)


def keep_replies(
    tree: Path, scratch: Path, target: Path, ask: Callable[[OpenedServer], Replies]
) -> None:
    """What the release itself tells of this data, twice, without what has to do with the hour."""
    band = ports.claim_band(600)
    told = []
    try:
        for number in (1, 2):
            server = OpenedServer(
                scratch / f"opened{number}", band.start, tree / ".venv/bin/python"
            )
            unpack(target, server.directory)
            server.settle()
            with server.running():
                told.append(ask(server))
    finally:
        band.release()
    write_lines(target / "replies.json", common(*told))


def unpack(data: Path, directory: Path, rows: str | None = None) -> None:
    """Lay out `data/` or `managed/` as the release left it; the database as SQLite.

    The tables and the secret key of both are those in `data/`.
    """
    state, shared = directory / "state", data.parent / "data"
    (state / "graphite/whisper").mkdir(parents=True)
    shutil.copy(data / "calamari.conf", directory)
    for secret in (shared / "secret.key", *data.glob("mgr.pem")):
        Path(shutil.copy(secret, state)).chmod(0o600)
    for packed in data.glob("whisper.tar.xz"):
        with tarfile.open(packed) as archive:
            archive.extractall(state / "graphite/whisper")
    rows = rows or (data / "rows.jsonl").read_text()
    database_text.load_into_sqlite(shared, rows, state / "calamari.db")
