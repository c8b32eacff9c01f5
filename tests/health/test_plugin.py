"""A plugin's check runs on each host, and what the plugin makes of it is shown."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from calamari_demo.cluster_spec import Host
from calamari_demo.salt_conf import SALT_FILES
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import WEB_OFFSET
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

EXAMPLES = Path(__file__).resolve().parents[2] / "conf" / "plugins"


@pytest.fixture
def host(calamari: Calamari) -> Host:
    return calamari.cluster.hosts[1]


@pytest.fixture
def with_plugins(
    calamari: Calamari, host: Host, tmp_path: Path, port_band: int
) -> Iterator[CalamariServer]:
    """A second server with two plugins; one host has the module of the first."""
    for name in ("load_average", "broken"):
        shutil.copytree(EXAMPLES / "load_average", tmp_path / "plugins" / name)
    good = tmp_path / "plugins" / "load_average" / "status_processor.py"
    good.write_text(good.read_text().replace("period = 60", "period = 8"))
    (tmp_path / "plugins" / "broken" / "status_processor.py").write_text("raise OSError('no')\n")
    modules = tmp_path / "modules"
    modules.mkdir()
    shutil.copy(EXAMPLES / "load_average" / "load_average.py", modules)

    salt = calamari.salt
    settings = salt.minion_dir(host) / "demo.conf"
    before = settings.read_text()
    changed = yaml.safe_load(before)
    changed["module_dirs"] = [str(SALT_FILES / "_modules"), str(modules)]
    shipped = yaml.safe_load((SALT_FILES.parent / "conf/salt/minion.d/calamari.conf").read_text())
    changed["whitelist_modules"] = [*shipped["whitelist_modules"], "load_average"]
    server = CalamariServer(
        calamari.server.directory.parent / "srv-plugins",
        port_band + WEB_OFFSET + 7,
        salt.master_config,
        {"cthulhu": {"plugin_path": str(tmp_path / "plugins")}, "calamari_web": {"workers": "1"}},
    )
    salt.stop_minion(host)
    settings.write_text(yaml.safe_dump(changed))
    try:
        salt.start_minion(host)
        server.configure()
        server.initialize()
        server.start()
        yield server
    finally:
        server.stop()
        salt.stop_minion(host)
        settings.write_text(before)
        salt.start_minion(host)
        salt.wait_for_minions()


def test_a_plugin_checks_each_host_and_says_what_it_makes_of_it(
    calamari: Calamari, with_plugins: CalamariServer, host: Host
) -> None:
    admin = with_plugins.admin()

    def rows(of: Host) -> dict[str, Any]:
        reply = admin.get(f"server/{of.fqdn}/plugin")
        return {row["id"]: row for row in reply.json()} if reply.status_code == 200 else {}

    row = calamari.wait_for(
        lambda: (r := rows(host).get("load_average")) and r["result"] and r, 90, 0.5
    )
    assert len(row["value"]["load"]) == 3
    assert row["result"]["overloaded"] in (True, False)
    assert row["when"] is not None
    assert row["error"] is None

    def without_it() -> dict[str, Any] | None:
        found: dict[str, Any] | None = rows(calamari.cluster.hosts[0]).get("load_average")
        return found if found and "load_average" in (found["error"] or "") else None

    assert calamari.wait_for(without_it, 90, 0.5)["value"] is None

    plugins = {plugin["id"]: plugin for plugin in admin.get("plugin").json()}
    assert "no" in plugins["broken"]["error"]
    assert (plugins["load_average"]["period"], plugins["load_average"]["error"]) == (8, None)
    assert admin.get("server/nobody.example.com/plugin").status_code == 404
