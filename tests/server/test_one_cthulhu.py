"""Only one cthulhu uses a database, also where nobody has set up a standby."""

from __future__ import annotations

import signal
import subprocess
import sys
import time

import psycopg
import pytest

from calamari_demo import processes
from calamari_demo.errors import DemoError
from calamari_demo.server import CalamariServer
from cthulhu.rpc.client import RpcClient
from tests.fixtures.ceph import WEB_OFFSET
from tests.fixtures.private_postgres import PrivatePostgres

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

FORMER_HOLDER = """
import sys, django
django.setup()
from django.db import connection, transaction
from cthulhu.persistence import lease
from cthulhu.persistence.models import MinionKeyRecord as Key

seen = lease.read()
assert lease.take(seen, "old", "old")
lease.fence(seen.record.term + 1)
connection.close()
Key.objects.create(id="before")
lease.release(seen.record.term + 1)
try:
    with transaction.atomic():
        Key.objects.create(id="unfinished")
        print("frozen", flush=True)
        input()
except django.db.Error:
    connection.close()
for write in (lambda: Key.objects.create(id="after"), Key.objects.all().delete):
    try:
        write()
    except lease.LeaseLost:
        print("refused")
"""


@pytest.fixture(scope="module")
def postgres(port_band):
    server = PrivatePostgres(port_band + WEB_OFFSET + 30)
    try:
        server.start()
        server.create_database()
        yield server
    finally:
        server.destroy()


@pytest.fixture
def new_server(new_path, port_band):
    """Of which only cthulhu is started."""
    made = []

    def make(url):
        directory = new_path("one")
        server = CalamariServer(
            directory, port_band, directory / "no-salt", {"database": {"url": url}}
        )
        made.append(server)
        server.configure()
        return server

    yield make
    for server in made:
        server.stop()


@pytest.fixture
def first(new_server, postgres):
    server = new_server(postgres.url)
    if not postgres.query("SELECT 1 FROM pg_tables WHERE tablename = 'cthulhu_lease'"):
        server.initialize()
    return server


def start(server):
    server.launch("cthulhu")
    server.wait_ready("cthulhu")
    answers(server)  # it listens before it has loaded its state


def answers(server):
    return RpcClient(server.directory / "run/cthulhu.sock", timeout=120).status()


def test_a_second_one_is_kept_out_of_postgresql(first, new_server, postgres):
    start(first)
    with pytest.raises(DemoError, match="another cthulhu uses this database, on "):
        start(new_server(postgres.url))
    assert answers(first)


def test_a_former_holder_cannot_write_and_its_open_transaction_is_ended(first, postgres):
    environment = {**first.environment(), "DJANGO_SETTINGS_MODULE": "cthulhu.persistence.settings"}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([sys.executable, "-c", FORMER_HOLDER], env=environment, **pipes) as old:
        try:
            assert old.stdout.readline() == "frozen\n"
            start(first)
            assert old.communicate("\n", timeout=60)[0] == "refused\nrefused\n"
        finally:
            old.kill()
    assert postgres.query("DELETE FROM cthulhu_minion_key RETURNING id").split()[:2] == [
        "before",
        "DELETE",
    ]


def test_one_that_was_frozen_and_replaced_exits(first, new_server, postgres):
    start(first)
    pid = first.pids()["cthulhu"]
    processes.send(pid, signal.SIGSTOP)
    try:
        start(new_server(postgres.url))
    finally:
        processes.send(pid, signal.SIGCONT)
    assert processes.wait_until(lambda: not processes.is_alive(pid), 30)
    assert "another cthulhu has taken the lease" in (first.log_dir / "cthulhu.log").read_text()


def test_one_that_was_killed_does_not_wait_for_its_own_lease(first, postgres):
    start(first)
    first.kill("cthulhu")
    with psycopg.connect(postgres.url) as connection:
        connection.execute("UPDATE cthulhu_lease SET expires_at = now() + interval '1 hour'")
    start(first)
    assert (
        postgres.query("SELECT expires_at < now() + interval '1 minute' FROM cthulhu_lease") == "t"
    )


def test_a_single_server_outlasts_a_long_outage_of_its_database(first, postgres):
    start(first)
    pid = first.pids()["cthulhu"]
    postgres.stop()
    time.sleep(12)
    postgres.start()
    renewed = "SELECT expires_at > now() FROM cthulhu_lease"
    assert processes.wait_until(lambda: postgres.query(renewed) == "t", 30)
    assert first.pids()["cthulhu"] == pid


def test_a_second_one_with_other_settings_is_kept_out_of_sqlite(new_server, tmp_path):
    url = f"sqlite:///{tmp_path}/shared.db"
    one = new_server(url)
    one.initialize()
    start(one)
    with pytest.raises(DemoError, match="another cthulhu uses this database"):
        start(new_server(url))
