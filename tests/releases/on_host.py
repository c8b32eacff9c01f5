"""Call a function of the agent's Salt modules on a pretend host, without the seconds of `salt-call`.

    on_host.py CLONE ceph_daemon.stop '[{"fsid": "…", "name": "osd.0"}]'

It is run by the host's own Python, so it imports nothing of the tests.
"""

from __future__ import annotations

import json
import runpy
import socket
import sys
from pathlib import Path
from typing import Any

OPTIONS = {
    "calamari": {"manage": True, "devices": ["/dev/loop*"]},
    "cachedir": "/etc/salt/cache",
    "pki_dir": "/etc/salt/pki",
}
"""As the minions of a rack have them."""


def call(tree: Path, name: str, arguments: list[Any]) -> Any:
    module, function = name.split(".")
    host = socket.gethostname()
    given = {"__opts__": OPTIONS, "__grains__": {"host": host, "fqdn": f"{host}.rack.demo"}}
    return runpy.run_path(str(tree / f"salt/_modules/{module}.py"), given)[function](*arguments)


def systemd_units(tree: Path) -> dict[str, str]:
    """The files that this host's daemons would have under systemd, by name."""
    sys.path.insert(0, str(tree / "salt/_utils"))
    from calamari_agent.managing import host, site, systemd_units
    from calamari_agent.settings import Settings

    here = host.Host.of(Settings.from_salt(OPTIONS, {}))
    units = [site.Site(here, daemon).unit() for daemon in site.all_daemons(here)]
    return {f"{unit.name}.service": systemd_units.text_of(unit) for unit in units}


def upkeep(tree: Path) -> None:
    """What the agent does to the files of an older one when its minion starts."""
    sys.path.insert(0, str(tree / "salt/_utils"))
    from calamari_agent.managing.agent_upgrade import run
    from calamari_agent.settings import Settings

    run(Settings.from_salt(OPTIONS, {}))


if __name__ == "__main__":
    clone, wanted, given = Path(sys.argv[1]), sys.argv[2], json.loads(sys.argv[3])
    own = {"systemd_units": systemd_units, "upkeep": upkeep}
    print(json.dumps(own[wanted](clone) if wanted in own else call(clone, wanted, given)))
