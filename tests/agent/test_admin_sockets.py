"""Where sockets are found and what silent ones look like; the real protocol is in integration."""

from __future__ import annotations

import contextlib
import socket
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_agent import admin_socket, daemons
from calamari_agent.settings import Settings


@contextlib.contextmanager
def listening(path: Path) -> Iterator[None]:
    with contextlib.closing(socket.socket(socket.AF_UNIX)) as server:
        server.bind(str(path))
        server.listen()
        yield


def test_both_layouts_and_every_kind_of_name_are_found(short_path: Path) -> None:
    below = short_path / "fsid"
    below.mkdir()
    names = {
        short_path / "ceph-mon.host.example.com.asok": ("ceph", "mon", "host.example.com"),
        short_path / "backup-osd.12.asok": ("backup", "osd", "12"),
        below / "ceph-mgr.x.asok": ("ceph", "mgr", "x"),
        below / "ceph-client.rgw.a.2.94.asok": ("ceph", "rgw", "a"),
        short_path / "mds.b.asok": ("ceph", "mds", "b"),
    }
    with contextlib.ExitStack() as stack:
        for path in [*names, short_path / "ceph-client.admin.7.9.asok"]:
            stack.enter_context(listening(path))
        found = admin_socket.find(short_path)
    assert {item.path: (item.cluster, item.type, item.id) for item in found} == names


def test_a_socket_nobody_listens_on_is_a_problem_and_no_service(agent_settings: Settings) -> None:
    with listening(agent_settings.run_dir / "ceph-osd.3.asok"):
        pass
    found = daemons.discover(agent_settings)
    assert found.services == {}
    assert [item["code"] for item in found.problems] == ["daemon_not_responding"]
    assert "osd.3" in found.problems[0]["message"]


def test_a_daemon_that_does_not_answer_costs_a_time_limit(tmp_path: Path) -> None:
    path = tmp_path / "ceph-osd.3.asok"
    with (
        listening(path),
        pytest.raises(
            admin_socket.AdminSocketError, match=r"no response to 'version' within 0\.2 s"
        ),
    ):
        admin_socket.ask(path, "version", timeout=0.2)


def test_a_path_too_long_for_a_socket_address_is_reached(tmp_path: Path) -> None:
    deep = tmp_path / ("d" * 60) / ("e" * 60)
    deep.mkdir(parents=True)
    with contextlib.closing(socket.socket(socket.AF_UNIX)) as server:
        with contextlib.chdir(deep):
            server.bind("ceph-osd.1.asok")
        with pytest.raises(admin_socket.AdminSocketError, match="Connection refused"):
            admin_socket.ask(deep / "ceph-osd.1.asok", "version", timeout=0.2)


def test_a_reply_in_small_pieces_is_read_to_its_end_but_not_for_ever(tmp_path: Path) -> None:
    path = tmp_path / "ceph-osd.1.asok"
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        listener.bind(str(path))
        listener.listen(8)

        def trickle() -> None:
            for pause in (0.001, 0.2):
                wire, _ = listener.accept()
                with wire:
                    wire.recv(4096)
                    reply = b'{"a": "%s"}' % (b"x" * 30)
                    try:
                        for byte in len(reply).to_bytes(4, "big") + reply:
                            wire.sendall(bytes([byte]))
                            time.sleep(pause)
                    except OSError:
                        return

        threading.Thread(target=trickle, daemon=True).start()
        assert admin_socket.ask(path, "perf dump", 5) == {"a": "x" * 30}
        # Each piece comes in time, and only the whole is late.
        with pytest.raises(admin_socket.AdminSocketError, match=r"within 0\.5 s"):
            admin_socket.ask(path, "perf dump", 0.5)
