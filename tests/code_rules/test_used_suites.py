"""A suite's results expire when code changes that its feature or its tests import."""

from __future__ import annotations

import pytest

from tests.suites.declarations import load
from tests.suites.inputs import Inputs

pytestmark = pytest.mark.thorough


def test_each_suite_uses_the_suites_whose_code_it_imports(pytestconfig):
    suites = load(pytestconfig.rootpath)
    inputs = Inputs(pytestconfig.rootpath, suites)
    roots = pytestconfig.getini("pythonpath")
    problems = [
        f"tests/{suite}/suite.toml needs {used} in `uses`, because {reason}"
        for suite in suites
        for used, reason in inputs.undeclared_uses(suite, roots).items()
    ]
    assert not problems, "\n".join(problems)
