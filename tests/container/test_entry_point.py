"""The parts of the image that need no container."""

from __future__ import annotations

import itertools
import re
from datetime import timedelta
from pathlib import Path

import pytest
from cryptography import x509
from django.test import Client

from calamari_agent.protocol.caps import MANAGE
from calamari_ctl.container import RUN, SHIPPED, connect, https_address
from calamari_ctl.container.__main__ import add_first_user
from calamari_ctl.errors import CommandError
from calamari_ctl.serve import certificate
from calamari_ctl.serve.programs import PROGRAMS
from calamari_demo.salt_conf import REPOSITORY
from cthulhu.base.clock import now
from cthulhu.config import Config

from .shipped import rook_object

FSID = "0f6f3a1e-52c4-4d0b-9a57-3c1b8e7d2a90"


def fingerprint(directory: Path, names: str = "") -> str:
    return certificate.check(*certificate.provide(directory, names))


@pytest.mark.django_db
def test_the_first_password_is_never_logged_and_its_file_goes_after_a_login(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file = tmp_path / "first-password"
    add_first_user(file)
    password = file.read_text().strip()
    add_first_user(file)
    assert (file.read_text().strip(), file.stat().st_mode & 0o777) == (password, 0o600)
    logged = "".join(capsys.readouterr())
    assert (str(file) in logged, password in logged) == (True, False)
    login = {"username": "admin", "password": password}
    assert Client().post("/api/v2/auth/login", login, "application/json").status_code == 200
    add_first_user(file)
    assert not file.exists()


def test_the_certificate_has_the_given_names_and_a_private_key(tmp_path: Path) -> None:
    public, key = certificate.provide(tmp_path, "Ceph.example.com, 192.0.2.10,localhost")
    extensions = x509.load_pem_x509_certificate(public.read_bytes()).extensions
    names = [
        str(it.value)
        for it in extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    ]
    assert names == ["localhost", "127.0.0.1", "::1", "ceph.example.com", "192.0.2.10"]
    assert key.stat().st_mode & 0o777 == 0o600


def test_it_is_kept_until_its_names_change_it_is_damaged_or_it_expires_soon(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    seen = [fingerprint(tmp_path, "a,b")]
    assert fingerprint(tmp_path, "b,a") == seen[0]
    seen.append(fingerprint(tmp_path))
    (tmp_path / "server.key").write_text("")
    seen.append(fingerprint(tmp_path))
    monkeypatch.setattr(certificate, "now", lambda: now() + timedelta(days=700))
    assert fingerprint(tmp_path) == seen[-1]
    monkeypatch.setattr(certificate, "now", lambda: now() + timedelta(days=800))
    assert len({*seen, fingerprint(tmp_path)}) == 4


def test_a_bad_name_and_a_key_of_another_certificate_are_named(tmp_path: Path) -> None:
    with pytest.raises(CommandError, match="'https://a' is no host name"):
        certificate.provide(tmp_path, "https://a")
    one, other = (certificate.provide(tmp_path / name, "") for name in "ab")
    with pytest.raises(CommandError, match="must be a certificate and its unencrypted key"):
        certificate.check(one[0], other[1])


@pytest.mark.parametrize("text", ["8443", "127.0.0.1:443", "[::1]:70000", "127.0.0.1:8443; x"])
def test_a_bad_address_to_listen_on_is_refused(text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CALAMARI_LISTEN", text)
    with pytest.raises(SystemExit, match="is not like"):
        https_address()


def test_a_mounted_connection_is_tried_until_it_works_and_again_when_it_changes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    calls = []
    down = CommandError(f"No monitor of {FSID} answers", code="cannot_connect")
    exists = CommandError(f"The cluster {FSID} is already connected", code="conflict")
    replies = iter([*[down] * 5, None, exists, None])

    def calamari_ctl(*words: str) -> None:
        calls.append(words)
        if error := next(replies):
            raise error

    monkeypatch.setattr(connect, "_calamari_ctl", calamari_ctl)
    pauses = connect.follow(tmp_path)
    assert (next(pauses), calls) == (10, [])
    (tmp_path / "mon_host").write_text("a=192.0.2.1:3300\n")
    (tmp_path / "key").write_text("one")
    assert list(itertools.islice(pauses, 8)) == [20, 40, 80, 120, 120, 5, 5, 5]
    (tmp_path / "key").write_text("another")
    next(pauses)
    words = (f"--key-file={tmp_path}/key", "--mon-host=a=192.0.2.1:3300")
    assert calls == [*[("create", *words)] * 7, ("update", FSID, *words)]


def test_the_image_runs_what_systemd_runs() -> None:
    units = "".join(it.read_text() for it in REPOSITORY.glob("conf/systemd/*[!@].service"))
    supervised = map(" ".join, PROGRAMS.values())
    started = re.findall(r"ExecStart=/opt/calamari/.venv/bin/(?:python -m )?(.*)", units)
    assert started
    assert set(started) <= set(supervised)


def test_its_nginx_has_the_proxy_settings_of_the_ordinary_server() -> None:
    def settings(path: Path) -> list[str]:
        kinds = (
            "proxy_set_header|proxy_read_timeout|proxy_buffering|client_max_body_size|ssl_protocols"
        )
        return re.findall(rf"^ *((?:{kinds}) .*)", path.read_text(), re.MULTILINE)

    assert (
        settings(SHIPPED / "nginx.conf") == settings(REPOSITORY / "conf/nginx/calamari.conf") != []
    )


def test_its_settings_are_known_and_keep_keyrings_off_the_volume() -> None:
    config = Config.load(SHIPPED / "etc/calamari.conf")
    assert (config.warnings, config.connections_dir.parent) == ((), RUN)


def test_rook_is_asked_for_the_profile_that_the_manual_names() -> None:
    assert rook_object("CephClient")["spec"]["caps"] == MANAGE
