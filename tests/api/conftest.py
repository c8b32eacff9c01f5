"""Users of every role, and a scripted cthulhu behind the API."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.contrib.auth.models import Group, User
from django.test import Client

from calamari_rest import remote
from calamari_rest.auth_cache import auth_cache
from calamari_rest.models import CustomRole
from calamari_rest.roles import AnyRole, GrantedRole, Role, assign_role
from calamari_rest.scopes import Grants, dump_grants
from calamari_rest.stream import StreamHub

from .fake_cthulhu import FSID, FakeCthulhu

PASSWORD = "correct horse 7 battery"
CLUSTER = f"/api/v2/cluster/{FSID}"


@pytest.fixture(scope="session")
def _fake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[FakeCthulhu]:
    fake = FakeCthulhu(Path(tmp_path_factory.mktemp("rpc")) / "cthulhu.sock")
    yield fake
    fake.close()


@pytest.fixture
def cthulhu(_fake: FakeCthulhu, settings: Any) -> Iterator[FakeCthulhu]:
    settings.CALAMARI_RPC_SOCKET = _fake.socket_path
    remote.rpc.cache_clear()
    _fake.reset()
    yield _fake
    remote.rpc.cache_clear()


@pytest.fixture(autouse=True)
def _private_and_fast(settings: Any, tmp_path: Path) -> None:
    settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
    # Each client would look through all files of the UI.
    settings.WHITENOISE_ROOT, settings.WHITENOISE_USE_FINDERS = None, False
    settings.CALAMARI_AUTH_STAMP = tmp_path / "auth-changed"
    settings.CALAMARI_WHISPER_PATH = tmp_path
    auth_cache.clear()


@pytest.fixture(autouse=True)
def _no_stream(monkeypatch: pytest.MonkeyPatch) -> None:
    """Its thread lives as long as the process, and would ask the cthulhu of all later tests."""
    monkeypatch.setattr(StreamHub, "start", lambda hub: None)


def make_role(name: str, grants: Grants) -> GrantedRole:
    group = Group.objects.create(name=name)
    CustomRole.objects.create(group=group, grants=dump_grants(grants))
    return GrantedRole(name, grants)


def make_user(name: str, role: AnyRole) -> User:
    user = User.objects.create_user(name, f"{name}@example.com", PASSWORD)
    assign_role(user, role)
    return user


def client_of(role: AnyRole | None) -> Client:
    """A logged-in client, with CSRF off: CSRF has tests of its own."""
    client = Client(raise_request_exception=False)
    if role is not None:
        user = make_user(f"user-{str(role).replace('/', '-')}", role)
        client.force_login(user, "calamari_rest.authentication.UserBackend")
    return client


@pytest.fixture
def admin(db: None, cthulhu: FakeCthulhu) -> Client:
    return client_of(Role.SUPERUSER)


@pytest.fixture
def operator(db: None, cthulhu: FakeCthulhu) -> Client:
    return client_of(Role.READ_WRITE)


@pytest.fixture
def reader(db: None, cthulhu: FakeCthulhu) -> Client:
    return client_of(Role.READONLY)


@pytest.fixture
def anonymous(db: None, cthulhu: FakeCthulhu) -> Client:
    return client_of(None)
