from __future__ import annotations

import contextlib
import os
import socket
import stat
from pathlib import Path

import pytest

from salt_gateway.errors import GatewayStartError
from salt_gateway.gateway import peer_uid, take_socket


def test_the_socket_is_for_its_owner_only(tmp_path: Path) -> None:
    path = tmp_path / "run" / "gateway.sock"
    with contextlib.closing(take_socket(path)):
        assert stat.S_IMODE(path.stat().st_mode) == 0o600


def test_a_socket_left_by_a_dead_gateway_is_replaced(tmp_path: Path) -> None:
    path = tmp_path / "gateway.sock"
    with contextlib.closing(take_socket(path)) as dead:
        dead.listen()
    with contextlib.closing(take_socket(path)) as living:
        living.listen()
        with contextlib.closing(socket.socket(socket.AF_UNIX)) as client:
            client.connect(str(path))


def test_a_gateway_that_still_serves_is_not_pushed_aside(tmp_path: Path) -> None:
    path = tmp_path / "gateway.sock"
    with contextlib.closing(take_socket(path)) as first:
        first.listen()
        with pytest.raises(GatewayStartError, match="already serves"):
            take_socket(path)


def test_a_file_in_the_way_is_an_error_and_is_left_alone(tmp_path: Path) -> None:
    path = tmp_path / "gateway.sock"
    path.write_text("precious")
    with pytest.raises(GatewayStartError):
        take_socket(path)
    assert path.read_text() == "precious"


def test_the_kernel_tells_who_connected() -> None:
    one, other = socket.socketpair()
    with one, other:
        assert peer_uid(one) == os.geteuid()
