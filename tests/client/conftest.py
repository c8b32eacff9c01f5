"""The real web application on loopback, in the test's own thread, and both command lines."""

from __future__ import annotations

import io
import json
import re
import shlex
from dataclasses import dataclass
from datetime import timedelta
from functools import cache

import gevent.socket
import pytest
from django.core.handlers.wsgi import WSGIHandler
from gevent.pywsgi import WSGIServer

from calamari_client import main as remote
from calamari_ctl import main as ctl
from calamari_rest.models import ApiToken
from calamari_rest.roles import Role
from cthulhu.rpc_server.server import _RawUriHandler
from tests.fixtures.web.in_process import make_user

from .scripted_server import scripted  # noqa: F401

PARSERS = {(remote, "make_parser"): cache(remote.make_parser), (ctl, "_parser"): cache(ctl._parser)}


@pytest.fixture(autouse=True)
def _no_login(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    for name in ("URL", "TOKEN", "CA_FILE", "ALLOW_HTTP"):
        monkeypatch.delenv(f"CALAMARI_{name}", raising=False)


@pytest.fixture
def served(transactional_db, monkeypatch):
    """Its URL."""
    monkeypatch.setattr("socket.create_connection", gevent.socket.create_connection)
    server = WSGIServer(("127.0.0.1", 0), WSGIHandler(), log=None, handler_class=_RawUriHandler)
    server.start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.stop()


@pytest.fixture
def act_as(served, monkeypatch):
    def use(role=Role.READ_WRITE, **more):
        user = make_user(f"ci-{ApiToken.objects.count()}", role)
        _, token = ApiToken.issue(
            user, lasting=timedelta(hours=1), **{"name": "", "read_only": False, **more}
        )
        monkeypatch.setenv("CALAMARI_URL", served)
        monkeypatch.setenv("CALAMARI_TOKEN", token)

    return use


@dataclass
class Ran:
    status: int
    out: str
    err: str

    @property
    def said(self):
        """Its messages without the program's name. The server logs to the same stream."""
        return re.findall("^calamari(?:-ctl)?: (.*)", self.err, re.MULTILINE)

    @property
    def json(self):
        return json.loads(self.out)


@pytest.fixture
def typed(monkeypatch, capsys):
    """Runs a line that begins with `calamari` or `calamari-ctl`."""
    for (module, name), cached in PARSERS.items():
        monkeypatch.setattr(module, name, cached)

    def run(line, stdin=""):
        program, *words = shlex.split(line)
        data = stdin if isinstance(stdin, bytes) else stdin.encode()
        monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(data)))
        try:
            status = (
                remote.main(words) if program == "calamari" else ctl.main(["--devmode", *words])
            )
        except SystemExit as error:
            status = error.code
        return Ran(status, *capsys.readouterr())

    return run
