from __future__ import annotations

import json
import os
import stat
import subprocess
import sys
from pathlib import Path

import msgspec
import pytest
from django.contrib.auth.models import Group, User
from django.utils import timezone

from calamari_api.resources.movement import MovementCreate
from calamari_ctl import main as ctl
from calamari_ctl import users
from calamari_rest.models import ApiToken, AuditRecord
from calamari_rest.roles import Role, role_of_user
from cthulhu.maintenance.reservation import Reservation
from cthulhu.movement import holds
from cthulhu.movement.record import Record
from cthulhu.persistence import movements, work
from cthulhu.persistence.models import EventRecord, ServerRecord
from cthulhu.rados.flags.scopes import ScopedFlag
from cthulhu.rados.holds.hold import PERSON, Hold, Holder
from cthulhu.rados.holds.settings import Flag
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import PASSWORD, make_role, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]


@pytest.fixture
def state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, cthulhu: FakeCthulhu) -> Path:
    """A server's state directory, named by a configuration of its own."""
    config = tmp_path / "calamari.conf"
    config.write_text(
        f"[calamari]\nstate_dir = {tmp_path}/state\nrun_dir = {tmp_path}/run\n"
        f"[cthulhu]\nrpc_socket = {cthulhu.socket_path}\n"
    )
    (tmp_path / "state").mkdir()
    monkeypatch.setenv("CALAMARI_CONFIG", str(config))
    monkeypatch.delenv("CALAMARI_PASSWORD", raising=False)
    return tmp_path / "state"


def run(*arguments: str) -> int:
    return ctl.main(arguments)


def test_initialize_makes_a_server_that_lets_its_superuser_in(state: Path) -> None:
    state.rmdir()  # a new server has none
    command = [sys.executable, "-m", "calamari_web.ctl", "initialize", "--admin-username", "root"]
    env = os.environ | {"CALAMARI_PASSWORD": PASSWORD}
    first = subprocess.run(command, env=env, capture_output=True, text=True, check=False)
    assert (first.returncode, first.stderr) == (0, "")
    assert "Added the superuser root" in first.stdout
    key = state / "secret.key"
    assert stat.S_IMODE(key.stat().st_mode) == 0o600
    before = key.read_text()
    again = subprocess.run(command, env=env, capture_output=True, text=True, check=False)
    assert again.returncode == 0
    assert "already exists" in again.stdout
    assert key.read_text() == before
    assert PASSWORD not in first.stdout + again.stdout


def test_a_user_is_added_with_the_role_read_write(db: None, state: Path) -> None:
    Group.objects.all().delete()
    assert run("add_user", "ada", "--email", "a@example.com", "--password", PASSWORD) == 0
    user = User.objects.get(username="ada")
    assert role_of_user(user) is Role.READ_WRITE
    assert user.check_password(PASSWORD)


def test_a_user_without_a_password_is_locked(
    db: None, state: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run("add_user", "ada", "--email", "a@example.com") == 0
    assert not User.objects.get(username="ada").has_usable_password()
    assert "locked" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("add_user", "ada", "--email", "x@example.com"), "There is already a user ada"),
        (("assign_role", "nobody", "--role", "readonly"), "There is no user nobody"),
        (("disable_user", "nobody"), "There is no user nobody"),
        (("rename_user", "ada", "ada"), "There is already a user ada"),
        (("change_password", "ada"), "CALAMARI_PASSWORD"),
        (("assign_role", "ada", "--role", "king"), "There is no role king"),
        (("add_user", "a b", "--email", "x@example.com"), "valid username"),
        (("clear",), "--yes-i-am-sure"),
    ],
)
def test_what_cannot_be_done_exits_1_and_says_why(
    db: None,
    state: Path,
    capsys: pytest.CaptureFixture[str],
    arguments: tuple[str, ...],
    message: str,
) -> None:
    make_user("ada", Role.READONLY)
    assert run(*arguments) == 1
    assert message in capsys.readouterr().err


def test_a_command_line_that_makes_no_sense_exits_2(state: Path) -> None:
    for arguments in (("nosuch",), (), ("assign_role", "ada"), ("add_user", "a")):
        with pytest.raises(SystemExit) as caught:
            run(*arguments)
        assert caught.value.code == 2


def test_a_user_has_one_role_at_a_time(db: None, state: Path) -> None:
    make_user("ada", Role.SUPERUSER)
    make_user("grace", Role.SUPERUSER)
    for role in ("readonly", "read/write", "superuser", "readonly"):
        assert run("assign_role", "ada", "--role", role) == 0
        user = User.objects.get(username="ada")
        assert role_of_user(user).value == role
        assert user.groups.count() == (role != "superuser")


def test_a_role_that_was_made_is_given_like_the_others(
    db: None, state: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    make_user("ada", Role.READONLY)
    make_role("pool keeper", {})
    assert run("assign_role", "ada", "--role", "pool keeper") == 0
    assert str(role_of_user(User.objects.get(username="ada"))) == "pool keeper"
    assert run("assign_role", "ada", "--role", "osd keeper") == 1
    assert "superuser, pool keeper" in capsys.readouterr().err


def test_a_user_is_disabled_enabled_and_renamed(db: None, state: Path) -> None:
    make_user("ada", Role.READONLY)
    assert run("disable_user", "ada") == 0
    assert not User.objects.get(username="ada").is_active
    assert run("enable_user", "ada") == 0
    assert User.objects.get(username="ada").is_active
    assert run("rename_user", "ada", "countess") == 0
    assert User.objects.filter(username="countess").exists()


def test_a_new_password_comes_from_the_environment_and_ends_tokens(
    db: None, state: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    user = make_user("ada", Role.READONLY)
    ApiToken.issue(user)
    monkeypatch.setenv("CALAMARI_PASSWORD", "another 5 horses staple")
    assert run("change_password", "ada") == 0
    assert User.objects.get(username="ada").check_password("another 5 horses staple")
    assert not ApiToken.objects.exists()
    assert "horses" not in capsys.readouterr().out


@pytest.mark.parametrize(
    ("typed", "status"),
    [([""], 1), (["5 horses staple", "5 horses"], 1), (["5 horses staple"] * 2, 0)],
)
def test_at_a_terminal_a_new_password_is_typed_twice(
    db: None, state: Path, monkeypatch: pytest.MonkeyPatch, typed: list[str], status: int
) -> None:
    make_user("ada", Role.READONLY)
    lines = iter(typed)
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    monkeypatch.setattr("getpass.getpass", lambda _: next(lines))
    assert run("change_password", "ada") == status
    assert User.objects.get(username="ada").check_password(PASSWORD if status else typed[0])


def test_keys_are_shown_and_accepted_by_their_fingerprint(
    db: None, state: Path, cthulhu: FakeCthulhu, capsys: pytest.CaptureFixture[str]
) -> None:
    key = {"id": "host1", "status": "pre", "fingerprint": "aa:bb", "agent": None}
    cthulhu.script("GET", "/v1/key", [key])
    cthulhu.script("GET", "/v1/key/host1", key)
    cthulhu.script("PATCH", "/v1/key/host1", None, 204)
    assert run("key", "list") == 0
    assert run("key", "accept", "host1") == 0
    assert capsys.readouterr().out.count("aa:bb") == 2
    assert cthulhu.calls[-1].body == {"status": "accepted", "fingerprint": "aa:bb"}


def test_a_problem_of_cthulhu_is_printed_in_its_words(
    db: None, state: Path, cthulhu: FakeCthulhu, capsys: pytest.CaptureFixture[str]
) -> None:
    cthulhu.problem("GET", "/v1/key/x", 503, "gateway_unavailable", "salt-master does not run")
    assert run("key", "reject", "x") == 1
    assert capsys.readouterr().err == "calamari-ctl: salt-master does not run\n"


def test_status_shows_what_runs(
    db: None, state: Path, cthulhu: FakeCthulhu, capsys: pytest.CaptureFixture[str]
) -> None:
    gateway = {"connected": False, "error": "no salt-master"}
    cthulhu.script(
        "GET",
        "/v1/status",
        {
            "version": "2",
            "started": "2026-11-21T12:00:00Z",
            "instance": "x",
            "gateway": gateway,
            "resources": [],
        },
    )
    assert run("status") == 0
    out = capsys.readouterr().out
    assert "cthulhu 2" in out
    assert "not connected: no salt-master" in out


def test_without_cthulhu_keys_and_status_exit_1(
    db: None, state: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    config = state.parent / "calamari.conf"
    config.write_text(f"[calamari]\nstate_dir = {state}\nrun_dir = {state}/run\n")
    assert run("status") == 1
    assert "Is cthulhu running?" in capsys.readouterr().err


def test_a_configuration_that_is_not_there_exits_1(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("CALAMARI_CONFIG", str(tmp_path / "nosuch.conf"))
    assert run("status") == 1
    assert "nosuch.conf" in capsys.readouterr().err


def test_the_last_superuser_stays(
    db: None, state: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    make_user("ada", Role.SUPERUSER)
    assert run("disable_user", "ada") == 1
    assert run("assign_role", "ada", "--role", "readonly") == 1
    assert capsys.readouterr().err.count("ada is the last superuser") == 2
    assert role_of_user(User.objects.get(username="ada")) is Role.SUPERUSER


def test_what_it_changes_is_in_the_audit_trail_without_passwords(
    db: None, state: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SUDO_USER", "operator")
    assert run("add_user", "ada", "--email", "a@example.com", "--password", PASSWORD) == 0
    assert run("change_password", "ada", f"--password={PASSWORD}") == 0
    assert run("rename_user", "nobody", "x") == 1
    rows = list(AuditRecord.objects.order_by("id"))
    assert [(row.path, row.status) for row in rows] == [
        ("add_user", 0),
        ("change_password", 0),
        ("rename_user", 1),
    ]
    assert {(row.source, row.method, row.user) for row in rows} == {
        ("calamari-ctl", "CTL", "operator")
    }
    assert rows[0].body == "add_user ada --email a@example.com --password '(hidden)'"
    assert rows[2].summary == "There is no user nobody"
    assert PASSWORD not in str([(row.body, row.summary) for row in rows])


def test_only_looking_is_not_in_the_audit_trail(
    db: None, state: Path, cthulhu: FakeCthulhu
) -> None:
    cthulhu.script("GET", "/v1/key", [])
    assert run("key", "list") == 0
    assert not AuditRecord.objects.exists()


def test_clear_forgets_clusters_but_not_users_or_the_audit_trail(
    db: None, state: Path, cthulhu: FakeCthulhu, capsys: pytest.CaptureFixture[str]
) -> None:
    make_user("ada", Role.READONLY)
    EventRecord.objects.create(when=timezone.now(), severity=5, message="x")
    ServerRecord.objects.create(fqdn="a.b", hostname="a", managed=True)
    body = {"version": "2", "started": "", "instance": "", "resources": []}
    cthulhu.script("GET", "/v1/status", body | {"gateway": {"connected": True, "error": None}})
    assert run("clear", "--yes-i-am-sure") == 1
    assert "cthulhu is running" in capsys.readouterr().err
    assert EventRecord.objects.exists()
    config = state.parent / "calamari.conf"
    config.write_text(f"[calamari]\nstate_dir = {state}\nrun_dir = {state}/run\n")
    assert run("clear", "--yes-i-am-sure") == 0
    assert not EventRecord.objects.exists()
    assert not ServerRecord.objects.exists()
    assert User.objects.filter(username="ada").exists()
    assert AuditRecord.objects.filter(path="clear").count() == 2


def test_an_error_in_the_program_is_kept_in_a_private_file_without_passwords(
    db: None, state: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def broken(name: str) -> None:
        raise RuntimeError("something unforeseen")

    monkeypatch.setattr(users, "_require_free_name", broken)
    assert run("add_user", "ada", "--email", "a@example.com", "--password", PASSWORD) == 1
    (kept,) = (state / "failures").iterdir()
    assert str(kept) in capsys.readouterr().err
    assert stat.S_IMODE(kept.stat().st_mode) == 0o600
    assert stat.S_IMODE(kept.parent.stat().st_mode) == 0o700
    report = json.loads(kept.read_text())
    assert report["argv"][:3] == ["calamari-ctl", "add_user", "ada"]
    assert "something unforeseen" in report["backtrace"]
    assert PASSWORD not in kept.read_text()
    assert AuditRecord.objects.get().status == 1


def test_old_keys_of_the_configuration_are_named(
    db: None, state: Path, cthulhu: FakeCthulhu, capsys: pytest.CaptureFixture[str]
) -> None:
    config = state.parent / "calamari.conf"
    config.write_text(config.read_text() + "rpc_url = tcp://127.0.0.1:5050\n")
    cthulhu.script("GET", "/v1/key", [])
    assert run("key", "list") == 0
    assert "[cthulhu] rpc_url is obsolete" in capsys.readouterr().err


def test_devmode_comes_before_the_command(db: None, state: Path) -> None:
    assert run("--devmode", "add_user", "ada", "--email", "a@example.com") == 0


def test_clear_names_unfinished_work_and_forgets_it_only_when_told_to(
    db: None, state: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (state.parent / "calamari.conf").write_text(
        f"[calamari]\nstate_dir = {state}\nrun_dir = {state}/run\n"
    )
    now = timezone.now()
    record = Record(
        id="m",
        fsid="f",
        headline="Balancing",
        given=MovementCreate(kind="balance"),
        user="ada",
        started_at=now,
    )
    movements.add("m", "f", now, json.loads(msgspec.json.encode(record)), kept=1)
    for name, setting, holder in (
        ("1", holds.BALANCER, record.holder),
        ("2", Flag(ScopedFlag("noout", "host", "n1")), Holder(PERSON, "ada", "", expires_at=1)),
        ("3", Flag(ScopedFlag("noscrub", "cluster", "")), Holder(PERSON, "ada", "")),
    ):
        hold = Hold(id=name, fsid="f", created_at=0, setting=setting, holders=[holder])
        work.save("hold", name, msgspec.to_builtins(hold))
    reservation = Reservation(id="r", fsid="f", created_at=0, user="ada", host="n2")
    work.save("host_reservation", "r", msgspec.to_builtins(reservation))
    assert run("clear", "--yes-i-am-sure") == 1
    said = capsys.readouterr()
    assert str(state / "calamari.db") in said.out
    assert "'Balancing' by ada in cluster f. It holds Ceph's balancer" in said.out
    assert "noout on host n1" in said.out
    assert "Reservation of n2" in said.out
    assert "noscrub" not in said.out
    assert "--abandon-unfinished" in said.err
    assert movements.load()[0]
    assert run("clear", "--yes-i-am-sure", "--abandon-unfinished") == 0
    assert not movements.load()[0]
