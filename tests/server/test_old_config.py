"""A calamari.conf written for the original Calamari."""

from __future__ import annotations

from pathlib import Path

import pytest

from cthulhu.base.old_config import OBSOLETE, RENAMED
from cthulhu.config import Config, ConfigError

OLD = """
[cthulhu]
plugin_path = /opt/calamari/plugins
salt_config_path = /srv/salt/master
alembic_config_path = /etc/calamari/alembic.ini
db_path = postgresql://calamari:password@localhost/calamari
log_path = /var/log/calamari/cthulhu.log
log_level = WARN
db_log_level = WARN
rpc_url = tcp://127.0.0.1:5050
crush_host_type = node
crush_osd_type = disk
cluster_map_retention = 1800
favorite_timeout_factor = 4
server_timeout_factor = 5
cluster_contact_threshold = 90
emit_events_to_salt_event_bus = True
event_tag_prefix = calamari/

[calamari_web]
log_path = /var/log/calamari/calamari.log
log_level = INFO
db_engine = django.db.backends.postgresql_psycopg2
db_name = calamari
db_user = calamari
db_password = 27HbZwr*g
db_host = localhost
db_port = 5432
secret_key_path = /etc/calamari/secret.key
username = www-data
static_root = /opt/calamari/webapp/content/
ssl_key = /etc/calamari/ssl/private/calamari-lite.key
ssl_cert = /etc/calamari/ssl/certs/calamari-lite-bundled.crt

[graphite]
storage_path = /var/lib/graphite
root = /opt/calamari/graphite
"""


@pytest.fixture
def old(tmp_path: Path) -> Path:
    path = tmp_path / "calamari.conf"
    path.write_text(OLD)
    return path


def test_it_is_read_and_what_still_means_something_counts(old: Path) -> None:
    config = Config.load(old)
    assert str(config.salt_config) == "/srv/salt/master"
    assert config.log_level == "WARN"
    assert config.crush_host_type == "node"
    assert (config.emit_events_to_salt_event_bus, config.event_tag_prefix) == (True, "calamari/")
    assert config.cluster_map_retention == 1800
    assert config.favorite_timeout_factor == 4
    assert config.server_timeout_factor == 5
    assert config.cluster_contact_threshold == 90
    assert config.plugin_path == (Path("/opt/calamari/plugins"),)
    assert str(config.secret_key_path) == "/etc/calamari/secret.key"
    assert str(config.static_root) == "/opt/calamari/webapp/content"


def test_each_key_that_has_no_effect_is_named_once_and_with_its_successor(old: Path) -> None:
    warnings = Config.load(old).warnings
    for section, key in [*OBSOLETE, *RENAMED]:
        named = [line for line in warnings if line.startswith(f"[{section}] {key} ")]
        assert len(named) == 1, (section, key)
    assert not any("is unknown" in line for line in warnings), warnings


def test_a_warning_never_shows_a_value(old: Path) -> None:
    assert "27HbZwr" not in "".join(Config.load(old).warnings)


def test_the_new_name_wins_over_the_old_one(old: Path) -> None:
    old.write_text(OLD + "[salt_gateway]\nsalt_config = /etc/new\n")
    assert str(Config.load(old).salt_config) == "/etc/new"


def test_a_key_that_nobody_knows_is_named(tmp_path: Path) -> None:
    path = tmp_path / "calamari.conf"
    path.write_text("[cthulhu]\nlog_levle = DEBUG\n[nosuch]\na = b\n")
    assert Config.load(path).warnings == (
        "[cthulhu] log_levle is unknown and has no effect",
        "[nosuch] a is unknown and has no effect",
    )


def test_what_we_ship_has_no_warning() -> None:
    shipped = Path(__file__).resolve().parents[2] / "conf" / "calamari.conf"
    assert Config.load(shipped).warnings == ()


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("[cthulhu]\nlog_level = LOUD\n", "log_level"),
        ("[cthulhu]\nserver_timeout_factor = three\n", "server_timeout_factor"),
        ("[calamari_web]\nworkers = 0\n", "workers"),
        ("[cthulhu]\nevent_tag_prefix = salt/job/\n", "event_tag_prefix"),
        ("[cthulhu]\nevent_tag_prefix =\n", "event_tag_prefix"),
        ("no section\n", "calamari.conf"),
    ],
)
def test_a_value_that_makes_no_sense_is_named(tmp_path: Path, text: str, named: str) -> None:
    path = tmp_path / "calamari.conf"
    path.write_text(text)
    with pytest.raises(ConfigError, match=named):
        Config.load(path)


def test_a_key_that_is_there_twice_counts_as_it_stands_last(tmp_path: Path) -> None:
    path = tmp_path / "calamari.conf"
    path.write_text("[cthulhu]\nlog_level = DEBUG\nlog_level = ERROR\n")
    assert Config.load(path).log_level == "ERROR"


def test_comments_and_a_byte_order_mark_are_no_part_of_a_value(tmp_path: Path) -> None:
    path = tmp_path / "calamari.conf"
    text = """[calamari]
state_dir = /srv/calamari    ; on the SSD
[cthulhu]
plugin_path = /opt/plugins # ours
[database]
url = postgresql://calamari:a;b#c@localhost/calamari
"""
    path.write_text(text, encoding="utf-8-sig")
    config = Config.load(path)
    assert config.state_dir == Path("/srv/calamari")
    assert config.plugin_path == (Path("/opt/plugins"),)
    assert config.database_url.endswith(":a;b#c@localhost/calamari")
