"""Salt's configuration for the demo: the shipped files of conf/salt, plus overrides.

Each generated main file only includes the shipped one, then `demo.conf`. In Salt, included files
override the including one, and later ones override earlier ones.
"""

from __future__ import annotations

import getpass
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Protocol

import yaml

REPOSITORY = Path(__file__).resolve().parents[2]
SHIPPED = REPOSITORY / "conf/salt"
SALT_FILES = REPOSITORY / "salt"


class Named(Protocol):
    """A simulated host. Its minion id is the FQDN."""

    @property
    def name(self) -> str: ...
    @property
    def fqdn(self) -> str: ...


def write_config(directory: Path, kind: str, settings: Mapping[str, Any]) -> None:
    """Write `directory`/`kind` (master or minion) and the `demo.conf` it includes."""
    directory.mkdir(parents=True, exist_ok=True)
    demo = directory / "demo.conf"
    demo.write_text(yaml.safe_dump(dict(settings), sort_keys=False))
    shipped = SHIPPED / f"{kind}.d" / "calamari.conf"
    main = {"user": getpass.getuser(), "include": [str(shipped), demo.name]}
    (directory / kind).write_text(yaml.safe_dump(main, sort_keys=False))


def _shared_settings(directory: Path, kind: str) -> dict[str, Any]:
    return {
        "root_dir": str(directory),
        "conf_file": str(directory / kind),
        "pki_dir": str(directory / "pki"),
        "cachedir": str(directory / "cache"),
        "sock_dir": str(directory / "sock"),
        "pidfile": str(directory / f"{kind}.pid"),
        "log_file": str(directory / f"{kind}.log"),
        "user": getpass.getuser(),
        # Salt would run `lvm vgs`, which reads the disks of the real machine
        "disable_grains": ["lvm"],
    }


def master_settings(directory: Path, address: str, publish_port: int) -> dict[str, Any]:
    """The master serves only the states: minions load the agent from the source tree."""
    return {
        **_shared_settings(directory, "master"),
        "interface": address,
        "publish_port": publish_port,
        "ret_port": publish_port + 1,
        "file_roots": {"base": [str(directory / "files")]},
        # Otherwise each of its processes gathers the grains six times at start
        "grains_cache": True,
    }


def minion_settings(
    directory: Path, host: Named, master: str, publish_port: int, agent: Mapping[str, Any]
) -> dict[str, Any]:
    """`agent` is the minion's `calamari:` section (docs/dev/agent.md)."""
    return {
        **_shared_settings(directory, "minion"),
        "id": host.fqdn,
        "master": master,
        "publish_port": publish_port,
        "master_port": publish_port + 1,
        "acceptance_wait_time": 0.5,
        "acceptance_wait_time_max": 1,
        "random_reauth_delay": 1,
        # The host's identity instead of the machine's
        "grains": {"host": host.name, "fqdn": host.fqdn, "nodename": host.name, "id": host.fqdn},
        # Straight from the source, so that the agent is complete from its first start
        "module_dirs": [str(SALT_FILES / "_modules")],
        "utils_dirs": [str(SALT_FILES / "_utils")],
        "engines_dirs": [str(SALT_FILES / "_engines")],
        "calamari": dict(agent),
    }
