"""What may be asked of a managed host (`ceph_daemon.txt`) and of the managers' module (`ceph.txt`).

It is run by the interpreter of the release that is looked at, so it imports nothing of the tests.
"""

from __future__ import annotations

import importlib
import inspect
import json
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import ModuleType
from typing import Any
from unittest import mock

from calamari_agent.managing import api, inputs

VALUES = {
    "Uuid": "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69",
    "Ident": "n1",
    "OsdId": 0,
    "Count": 2,
    "Text": "text",
    "Document": "two\nlines",
    "DaemonName": "osd.3",
    "TypeName": "mds",
    "TypeNames": ["mon", "osd"],
    "Monitors": "[v2:192.0.2.1:3300,v1:192.0.2.1:6789]",
    "Address": "192.0.2.1",
    "Addresses": ["192.0.2.1", "192.0.2.2"],
    "Device": "/dev/sdb",
    "Light": "ident",
    "Number": 1.5,
    "Switch": True,
    "Object": {},
    "Peers": [["192.0.2.2", 3300]],
    "Version": "18.2.7",
}
"""One that each rule of `inputs` takes."""


def host_calls() -> Iterator[str]:
    """Of each function of `ceph_daemon` the shortest call, and one with everything that it takes."""
    for name, function in api.FUNCTIONS.items():
        _, *parameters = inspect.signature(function).parameters.values()
        needed = [each for each in parameters if each.default is each.empty]
        calls = (
            {each.name: VALUES[inputs.rule_of(each)] for each in chosen}
            for chosen in (needed, parameters)
        )
        yield from dict.fromkeys(f"{name} {json.dumps(call)}" for call in calls)


def refused_host_calls(lines: Iterable[str]) -> Iterator[str]:
    """Their arguments are checked as the agent checks them; nothing is carried out."""
    for line in lines:
        name, arguments = line.split(" ", 1)
        if name not in api.FUNCTIONS:
            yield f"ceph_daemon.{name} is gone"
            continue
        try:
            inputs.checked(api.FUNCTIONS[name], json.loads(arguments))
        except api.AgentError as error:  # each release has it under this name
            yield f"ceph_daemon.{name}: {error.problem['message']}"


def of_the_module(tree: Path) -> Iterator[str]:
    """Its commands and options, and the methods behind `ceph orch` that cthulhu answers."""
    from cthulhu.orchestrator.calamari import CalamariOrchestrator
    from cthulhu.orchestrator.interface import Orchestrator
    from cthulhu.orchestrator.interface.features import features

    module = mgr_module(tree, "module").Module
    for command in module.COMMANDS:
        words = command["cmd"].split()
        prefix = " ".join(word for word in words if "=" not in word)
        yield f"ceph {prefix} (needs {command['perm']})"
        yield from (f"ceph {prefix} {word}" for word in words if "=" in word)
    yield from (f"option {each['name']} {each['type']}" for each in module.MODULE_OPTIONS)
    answered = features(Orchestrator, CalamariOrchestrator)
    for name in dir(module):
        if answered.get(name, {}).get("available"):
            yield f"method {name}"


def lost_of_the_module(then: Iterable[str], tree: Path) -> Iterator[str]:
    now = set(of_the_module(tree))
    return (f"{line} is gone" for line in then if line not in now)


def mgr_module(tree: Path, name: str) -> Any:
    """A file of the managers' module. Stand-ins take the place of what only ceph-mgr has: they have
    every method, whichever Ceph this machine has."""

    class HasEveryMethod(type):
        def __getattr__(cls, name: str) -> Any:
            if name.startswith("_"):
                raise AttributeError(name)
            return lambda self: None

    of_ceph = {
        "orchestrator": mock.MagicMock(Orchestrator=HasEveryMethod("Orchestrator", (), {})),
        "mgr_module": mock.MagicMock(
            MgrModule=type("MgrModule", (), {}),
            MgrStandbyModule=object,
            Option=lambda name, **rest: {"name": name, **rest},
        ),
        **dict.fromkeys(("ceph", "ceph.utils", "ceph.deployment.service_spec"), mock.MagicMock()),
    }
    package = ModuleType("of_mgr")
    package.__path__ = [str(tree / "minion/mgr/calamari")]
    with mock.patch.dict(sys.modules, of_ceph, of_mgr=package):
        return importlib.import_module(f"of_mgr.{name}")
