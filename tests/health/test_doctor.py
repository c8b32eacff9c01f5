"""The doctor finds the link that is broken: each is broken for real on one host, and mended again."""

from __future__ import annotations

import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import yaml

from calamari_demo.cluster_spec import Host
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

ORDER = [
    "key", "contact", "module", "ceph_conf", "rados_binding", "keyring", "monitors",
    "authentication", "capabilities", "fsid", "admin_sockets", "management", "heartbeat",
    "watch_engine",
]  # fmt: skip


@pytest.fixture
def host(calamari: Calamari) -> Host:
    """The host that is maltreated: not the first, whose monitor mostly leads."""
    return calamari.cluster.hosts[2]


@pytest.fixture
def well(calamari: Calamari, host: Host) -> Iterator[None]:
    """The host is well before, and again afterwards."""
    calamari.wait_for(lambda: examine(calamari, host)["verdict"] == "ok", 60)
    yield
    calamari.wait_for(lambda: examine(calamari, host)["verdict"] == "ok", 60)


def examine(calamari: Calamari, host: Host) -> dict[str, Any]:
    reply = calamari.admin.get(f"server/{host.fqdn}/doctor")
    assert reply.status_code == 200, reply
    report: dict[str, Any] = reply.json()
    return report


def link(report: dict[str, Any], name: str) -> dict[str, Any]:
    found: dict[str, Any] = next(each for each in report["links"] if each["name"] == name)
    return found


@contextmanager
def replaced(path: Path, text: str | None) -> Iterator[None]:
    """The file is gone, or says something else, for a while."""
    before = path.read_text()
    if text is None:
        path.unlink()
    else:
        path.write_text(text)
    try:
        yield
    finally:
        path.write_text(before)
        path.chmod(0o600)


def test_a_host_that_is_well_passes_every_link_in_order(
    calamari: Calamari, host: Host, well: None
) -> None:
    report = examine(calamari, host)
    assert [each["name"] for each in report["links"]] == ORDER
    assert {each["state"] for each in report["links"]} == {"ok"}
    assert (report["broken"], report["server"], report["id"]) == (None, host.fqdn, host.fqdn)
    assert all(each["checked_at"] for each in report["links"])
    by_key = calamari.admin.get(f"key/{host.fqdn}/doctor").json()
    assert by_key["verdict"] == "ok"


def test_a_missing_ceph_conf(calamari: Calamari, host: Host, well: None) -> None:
    with replaced(host.conf, None):
        report = examine(calamari, host)
    assert (report["verdict"], report["broken"]) == ("failed", "ceph_conf")
    assert str(host.conf) in link(report, "ceph_conf")["message"]
    assert "generate-minimal-conf" in link(report, "ceph_conf")["fix"]
    assert link(report, "keyring")["state"] == "skipped"
    assert link(report, "admin_sockets")["state"] == "ok"


def test_a_missing_keyring(calamari: Calamari, host: Host, well: None) -> None:
    keyring = host.etc_dir / "ceph.client.calamari.keyring"
    with replaced(keyring, None):
        report = examine(calamari, host)
    assert report["broken"] == "keyring"
    assert str(keyring) in link(report, "keyring")["message"]
    assert "ceph auth get-or-create client.calamari" in link(report, "keyring")["fix"]
    assert link(report, "authentication")["state"] == "skipped"


def test_a_wrong_key(calamari: Calamari, host: Host, well: None) -> None:
    text = "[client.calamari]\nkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\n"
    with replaced(host.etc_dir / "ceph.client.calamari.keyring", text):
        report = examine(calamari, host)
    assert report["broken"] == "authentication"
    assert link(report, "monitors")["state"] == "ok"
    assert "refused client.calamari" in link(report, "authentication")["message"]
    assert link(report, "capabilities")["state"] == "skipped"


def test_capabilities_that_are_too_small(calamari: Calamari, host: Host, well: None) -> None:
    caps = calamari.cluster.command("auth get", entity="client.calamari")[0]["caps"]
    calamari.ceph("auth", "caps", "client.calamari", "mon", "allow command status")
    try:
        report = examine(calamari, host)
    finally:
        words = [word for pair in caps.items() for word in pair]
        calamari.ceph("auth", "caps", "client.calamari", *words)
    assert report["broken"] == "capabilities"
    assert "ceph auth get client.calamari | sed" in link(report, "capabilities")["fix"]


def test_monitors_that_nobody_can_reach_are_not_waited_for_long(
    calamari: Calamari, host: Host, well: None
) -> None:
    lines = host.conf.read_text().splitlines()
    nobody = ["mon_host = 127.0.0.1:1" if "mon_host" in line else line for line in lines]
    with replaced(host.conf, "\n".join(nobody) + "\n"):
        began = time.monotonic()
        report = examine(calamari, host)
        took = time.monotonic() - began
    assert report["broken"] == "monitors", report
    assert took < 9
    assert link(report, "authentication")["state"] == "skipped"


def test_a_silent_host_an_old_agent_and_a_key_that_waits(
    calamari: Calamari, host: Host, well: None, tmp_path: Path
) -> None:
    salt = calamari.salt
    settings = salt.minion_dir(host) / "demo.conf"
    old = yaml.safe_load(settings.read_text())
    for name in ("module_dirs", "utils_dirs"):
        copy = tmp_path / Path(old[name][0]).name
        shutil.copytree(old[name][0], copy)
        old[name] = [str(copy)]
    version = tmp_path / "_utils" / "calamari_agent" / "__init__.py"
    version.write_text(version.read_text().replace('__version__ = "', '__version__ = "1.'))

    salt.stop_minion(host)
    try:
        began = time.monotonic()
        silent = examine(calamari, host)
        took = time.monotonic() - began
        salt.salt_key("-d", host.fqdn, "-y")
        unknown = calamari.admin.get(f"server/{host.fqdn}/doctor").json()
        with replaced(settings, yaml.safe_dump(old)):
            salt.start_minion(host)
            waiting = calamari.wait_for(
                lambda: (
                    (r := examine(calamari, host)) and "pending acceptance" in r["summary"] and r
                ),
                30,
            )
            calamari.admin.patch(f"key/{host.fqdn}", {"status": "accepted"})
            outdated = calamari.wait_for(
                lambda: (r := examine(calamari, host)) and r["broken"] == "module" and r, 60
            )
            salt.stop_minion(host)
    finally:
        salt.start_minion(host)
        salt.accept_keys()

    assert took < 9
    assert (
        f"Key of minion {host.fqdn} is pending acceptance"
        in calamari.admin.get("event?page_size=50").text
    )
    assert silent["broken"] == "contact"
    assert link(silent, "module")["state"] == "unknown"
    assert link(silent, "keyring")["state"] == "unknown"
    assert "restart salt-minion" in link(silent, "contact")["fix"]
    assert unknown["broken"] == "key"
    assert "No minion key" in link(unknown, "key")["message"]
    assert waiting["broken"] == "key"
    assert "key accept" in link(waiting, "key")["fix"]
    assert link(waiting, "contact")["state"] == "skipped"
    assert "1.2." in link(outdated, "module")["message"]
    assert "saltutil.sync_all" in link(outdated, "module")["fix"]


def test_a_host_that_never_became_a_server_has_a_doctor_too(calamari: Calamari) -> None:
    name = "never.calamari.demo"
    pki = calamari.salt.master_dir / "pki"
    shutil.copy(pki / "minions" / calamari.cluster.hosts[0].fqdn, pki / "minions_pre" / name)
    try:
        report = calamari.admin.get(f"key/{name}/doctor").json()
        assert (report["server"], report["broken"]) == (None, "key")
        assert link(report, "heartbeat")["state"] == "unknown"
        calamari.admin.patch(f"key/{name}", {"status": "accepted"})
        report = calamari.admin.get(f"key/{name}/doctor").json()
        assert report["broken"] == "contact"
        assert "never reported" in link(report, "contact")["message"]
    finally:
        calamari.salt.salt_key("-d", name, "-y")
    assert calamari.admin.get(f"key/{name}/doctor").status_code == 404
    assert calamari.admin.get("server/nobody.example.com/doctor").status_code == 404
