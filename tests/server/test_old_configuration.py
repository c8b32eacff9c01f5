"""A server that is given the original's calamari.conf starts, and says what it does not use."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from calamari_demo import ports
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import NewPath

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

OLD = {
    "cthulhu": {
        "rpc_url": "tcp://127.0.0.1:5050",
        "db_path": "postgresql://calamari:old-secret@localhost/calamari",
        "log_path": "/var/log/calamari/cthulhu.log",
        "log_level": "WARN",
        "alembic_config_path": "/etc/calamari/alembic.ini",
        "cluster_contact_threshold": "60",
    },
    "calamari_web": {
        "db_engine": "django.db.backends.postgresql_psycopg2",
        "db_password": "old-secret",
        "username": "nobody-of-that-name",
        "log_level": "INFO",
    },
    "graphite": {"storage_path": "/var/lib/graphite", "root": "/opt/calamari/graphite"},
}


@pytest.fixture
def server(salt_cluster: SaltCluster, new_path: NewPath) -> Iterator[CalamariServer]:
    band = ports.claim_band(600)
    made = CalamariServer(new_path("old"), band.start, salt_cluster.master_config, OLD)
    yield made
    made.stop()
    band.release()


def test_it_starts_and_each_process_names_the_keys_that_have_no_effect(
    server: CalamariServer,
) -> None:
    server.configure()
    server.initialize()
    server.start()
    assert server.admin().get("user/me").json()["username"] == "admin"
    for name in ("cthulhu", "web"):
        log = (server.log_dir / f"{name}.log").read_text()
        for key in ("[cthulhu] rpc_url", "[calamari_web] db_engine", "[graphite] root"):
            assert f"{key} is obsolete and has no effect" in log, (name, key)
        assert "old-secret" not in log
