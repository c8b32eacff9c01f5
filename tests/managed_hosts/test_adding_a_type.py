"""The file of docs/dev/adding-a-daemon-type.md works as it stands there."""

from __future__ import annotations

import dataclasses
import os
import re
import sys
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from calamari_agent.managing import lifecycle, types
from calamari_agent.managing.host import Host
from calamari_agent.managing.site import Daemon, Site, recall

PAGE = Path(__file__).parents[2] / "docs" / "dev" / "adding-a-daemon-type.md"
FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
PROGRAM = """\
#!/usr/bin/python3
# Stands for cephfs-mirror: writes down how it was called, and answers at its admin socket.
import json, socket, struct, sys
options = dict(word[2:].split("=", 1) for word in sys.argv if "=" in word)
with open(options["log-file"], "w") as log:
    json.dump(sys.argv[1:], log)
server = socket.socket(socket.AF_UNIX)
server.bind(options["admin-socket"])
server.listen()
while True:
    wire = server.accept()[0]
    wire.recv(1000)
    answer = b'{"version": "16.2.15"}'
    wire.sendall(struct.pack(">I", len(answer)) + answer)
    wire.close()
"""


@pytest.fixture
def kind(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    """The type, found where the agent looks for types, and a program for it."""
    (text,) = re.findall(r"^```python\n(.*?)^```", PAGE.read_text(), re.MULTILINE | re.DOTALL)
    (tmp_path / "types").mkdir()
    (tmp_path / "types/cephfs_mirror.py").write_text(text)
    monkeypatch.setattr(types, "__path__", [*types.__path__, str(tmp_path / "types")])
    # Tests of the Salt modules import the agent afresh
    monkeypatch.setitem(sys.modules, types.__name__, types)
    found = types.find()["cephfs-mirror"]
    monkeypatch.setitem(types.TYPES, found.name, found)
    program = tmp_path / "bin" / found.program
    program.parent.mkdir()
    program.write_text(PROGRAM)
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")
    yield found
    del sys.modules["calamari_agent.managing.types.cephfs_mirror"]


@pytest.mark.skipif(os.geteuid() != 0, reason="files are given to the user ceph")
def test_a_daemon_of_that_type_runs_and_is_removed(host: Host, kind: Any) -> None:
    (host.places.etc / "ceph.conf").write_text(f"[global]\nfsid = {FSID}\n")
    cluster = Mock()
    cluster.json.return_value = [{"key": "AQ=="}]
    daemon = Daemon(FSID, kind.name, "a", kind.name, "", {"directory_scan_interval": 60})
    with Site(host, daemon, cluster) as site:
        lifecycle.deploy(site)
        assert site.state().state == "running"
        assert recall(host, FSID, "cephfs-mirror.a") == dataclasses.replace(daemon, complete=True)
        told = (site.logs / "ceph-client.cephfs-mirror.a.log").read_text()
        assert "--cephfs-mirror-directory-scan-interval=60" in told
        assert "AQ==" in (site.directory / "keyring").read_text()
        asked = cluster.json.call_args
        assert asked.args == ("auth get-or-create",)
        assert asked.kwargs["entity"] == "client.cephfs-mirror.a"
        lifecycle.roll_back(site)
    assert recall(host, FSID, "cephfs-mirror.a") is None
    assert not site.directory.exists()
