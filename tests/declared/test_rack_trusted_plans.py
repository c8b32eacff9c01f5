"""Plans for the rack's cluster: Ceph's own options, a real terminal, and a forgotten cluster."""

from __future__ import annotations

import os
import pty
import select
import shlex
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from tests.fixtures.deployed import Deployed, tutorial

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

CUT_OFF = "name: lab\nhosts: [n1, n2, n3, n4]\n"


def on_terminal(deployed: Deployed, line: str, answer: str) -> tuple[int, str]:
    """Exit status and output of a shell command, with `CTL` for calamari-ctl."""
    line = line.replace("CTL", shlex.join([sys.executable, "-m", "calamari_ctl.main"]))
    environment = {**os.environ, **deployed.managed.server.environment()}
    master, slave = pty.openpty()
    pid = os.posix_spawn(
        "/bin/sh",
        ["sh", "-c", line],
        environment,
        setsid=True,  # so that the terminal, which it opens first, controls it
        file_actions=[
            (os.POSIX_SPAWN_OPEN, number, os.ttyname(slave), os.O_RDWR, 0) for number in range(3)
        ],
    )
    os.close(slave)
    printed = ""
    with suppress(OSError):  # the command has ended
        while select.select([master], [], [], 120)[0]:
            printed += os.read(master, 4096).decode()
            if printed.endswith("[y/N] "):
                os.write(master, answer.encode())
    status = os.waitpid(pid, 0)[1]
    os.close(master)
    return os.waitstatus_to_exitcode(status), printed


def test_options_are_checked_against_cephs_list(deployed: Deployed) -> None:
    for options, words in (
        ({"osd_max_scrubz": 2}, "Did you mean `osd_max_scrubs`"),
        ({"osd_memory_target": "lots"}, "Expected a size"),
    ):
        document = {**deployed.declared()["document"], "config": {"osd": options}}
        reply = deployed.admin.post("cluster_spec/lab/plan", {"document": document})
        assert (reply.status_code, words in reply.json()["detail"]) == (400, True), reply.text


def test_a_terminal_is_asked_before_both_accidents(deployed: Deployed, tmp_path: Path) -> None:
    file, version = tmp_path / "lab.yaml", deployed.declared()["version"]
    file.write_text(CUT_OFF)
    for line, answer in ((f"CTL apply -f {file}", "n\n"), (f"cat {file} | CTL apply -f -", "\x04")):
        status, printed = on_terminal(deployed, line, answer)
        assert (status, "Risk no_gateway: Remove rgw.web" in printed) == (1, True), printed
    file.write_text(tutorial()[0].replace("name: lab", "name: lba"))
    status, printed = on_terminal(deployed, f"CTL apply -f {file}", "\n")
    assert (status, "The cluster lab is already on n1, n2, n3, n4" in printed) == (1, True), printed
    assert [row["version"] for row in deployed.admin.get("cluster_spec").json()] == [version]


def test_a_forgotten_cluster_comes_back_as_it_was(orch: Deployed) -> None:
    def state() -> object:
        services = {row["id"]: row["changed_at"] for row in orch.get("service")}
        daemons = {row["id"]: row["since"] for row in orch.get("daemon")}
        return orch.declared()["version"], services, daemons, orch.headlines()

    def last_heartbeat() -> str:
        return str(orch.admin.get(f"orchestrator/{orch.fsid}").json()["mgr_module"]["last_contact"])

    orch.wait_until_ready()
    before = state()
    assert orch.admin.delete(f"cluster/{orch.fsid}").status_code == 204
    orch.wait_until_ready()
    seen = last_heartbeat()
    orch.until(lambda: last_heartbeat() > seen)
    assert "rgw.web" in orch.says("orch ls")
    assert state() == before
    assert [row["id"] for row in orch.admin.get("cluster").json()] == [orch.fsid]
