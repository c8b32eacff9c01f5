"""The server's minion sends to the carbons that cthulhu names."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import yaml

from calamari_agent.settings import Settings
from calamari_diamond.connected import Collectors
from cthulhu.config import Config, Standby
from cthulhu.connections.minion import ServersMinion

MASTER = {"fingerprint": "00", "interface": "127.0.0.1", "publish_port": 1, "ret_port": 2}


def test_a_standby_is_added_without_a_restart_of_the_minion(tmp_path: Path) -> None:
    (tmp_path / "conf").write_text(f"[calamari]\nrun_dir = {tmp_path}\nstate_dir = {tmp_path}/s\n")
    standby = Standby("one", "127.0.0.11", "127.0.0.10")
    config = replace(Config.load(tmp_path / "conf"), standby=standby, carbon_bind="0.0.0.0")
    config.connections_dir.mkdir()
    config.state_dir.mkdir()
    minion = ServersMinion(config, Mock(call=lambda _: MASTER, keys=lambda _: []))
    minion.set_up()
    written = config.minion_conf.read_text()
    collectors = Collectors(Settings.from_salt(yaml.safe_load(written), {"fqdn": "x"}))

    def carbons() -> list[tuple[str, int]]:
        return [(it.config["host"], it.config["port"]) for it in collectors.handlers()]

    assert carbons() == [("127.0.0.1", 2003)]
    minion.send_points_to(["127.0.0.11", "127.0.0.12"])
    assert carbons() == [("127.0.0.1", 2003), ("127.0.0.12", 2003)]
    minion.set_up()
    assert config.minion_conf.read_text() == written
