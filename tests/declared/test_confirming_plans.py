"""On a terminal, calamari-ctl asks about the risks of a plan. A script has to name them."""

from __future__ import annotations

import io
import os
import sys

import pytest
import yaml

from calamari_ctl import main as ctl
from tests.fixtures.service.lab import ALL_DISKS, HEAD, declare, insert_disk, versions
from tests.orchestrator.test_entry_points_agree import entries  # noqa: F401

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("entries")]


class Terminal(io.StringIO):
    """Standard input and output. An answer may be a function, which is called at the prompt."""

    def __init__(self, descriptor, answers):
        super().__init__()
        self.descriptor, self.answers = descriptor, list(answers or ())
        self.is_terminal = answers is not None

    def isatty(self):
        return self.is_terminal

    def fileno(self):
        return self.descriptor

    def readline(self):
        answer = self.answers.pop(0)
        return answer() if callable(answer) else answer


@pytest.fixture
def apply(tmp_path):
    """Returns the exit status and what was printed. Without `answers` there is no terminal."""
    pty = os.openpty()

    def run(document, *words, answers=None):
        (file := tmp_path / "lab.yaml").write_text(yaml.safe_dump({"name": "lab", **document}))
        terminal = Terminal(pty[1], answers)
        with pytest.MonkeyPatch.context() as patch:
            for name in ("stdin", "stdout", "stderr"):
                patch.setattr(sys, name, terminal)
            status = ctl.main(["--devmode", "apply", "-f", str(file), *words])
        assert not terminal.answers
        return status, terminal.getvalue()

    yield run
    for descriptor in pty:
        os.close(descriptor)


def test_only_yes_applies_a_plan_and_a_changed_one_is_shown_again(there, apply):
    for answer in ("\n", "", "no\n"):
        status, printed = apply(ALL_DISKS, answers=[answer])
        assert (status, versions(there)) == (1, {})
    assert "n1:/dev/sdb. The empty disk is formatted [! formats_disks]" in printed
    assert "Risk formats_disks: Create an OSD on n1:/dev/sd" in printed

    def a_disk_appears():
        insert_disk(there, "/dev/sdd")
        return "y\n"

    status, printed = apply(ALL_DISKS, answers=[a_disk_appears, "y\n"])
    assert "n2:/dev/sdd" in printed.partition("The plan has changed")[2]
    assert (status, versions(there)) == (0, {"lab": 1})


def test_nothing_is_asked_without_a_risk_or_with_the_id_or_the_codes(there, apply):
    assert apply(HEAD, answers=[])[0] == 0
    declare(there)
    assert apply(HEAD, "--plan-id", "other", answers=[])[0] == 1
    plan_id = apply(HEAD, "--dry-run", answers=[])[1].split()[-1]
    assert apply(HEAD, "--plan-id", plan_id, answers=[])[0] == 0
    assert apply(ALL_DISKS, "--accept-risk", "formats_disks", answers=[])[0] == 0
    assert versions(there) == {"lab": 4}


@pytest.mark.parametrize(("words", "answers"), [((), None), (("--yes",), [])])
def test_a_script_is_refused_and_told_what_to_add(there, apply, words, answers):
    declare(there)
    status, printed = apply(HEAD, *words, answers=answers)
    assert (status, versions(there)) == (1, {"lab": 1})
    advice = printed.rpartition("To do it anyway, add ")[2].splitlines()[0].split()
    assert advice == ["--accept-risk", "no_mds", "--accept-risk", "no_gateway"]
    assert apply(HEAD, *words, *advice, answers=answers)[0] == 0
