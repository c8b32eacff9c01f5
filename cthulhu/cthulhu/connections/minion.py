"""ServersMinion: configures the salt-minion beside the server, and accepts its key."""

from __future__ import annotations

import json
import logging
import os
import pwd
import secrets
from pathlib import Path
from typing import Any

import yaml

from calamari_agent.protocol.connections import MINION_PREFIX
from calamari_agent.protocol.hosts import is_loopback
from calamari_agent.protocol.minion_keys import fingerprint_of

from ..config import Config
from ..errors import GatewayError, GatewayUnavailable
from ..metrics.carbon_files import line_port
from ..remote.gateway import Gateway
from .files import update_file

log = logging.getLogger(__name__)

TREE = Path(__file__).resolve().parents[3]
_LOOPBACK = {"0.0.0.0": "127.0.0.1", "::": "::1"}


class ServersMinion:
    """Its id is random, and is kept beside its journal. A minion with another journal, on the
    standby or after a restore, must not claim that it has never executed a request."""

    def __init__(self, config: Config, gateway: Gateway) -> None:
        self._config = config
        self._gateway = gateway
        self._home = config.state_dir / "minion"
        self._other_carbons = config.minion_conf.with_name("other_carbons.json")
        kept = self._home / "id"
        self.id = (
            kept.read_text().strip() if kept.exists() else MINION_PREFIX + secrets.token_hex(6)
        )
        self.error: str | None = None
        """Why it could not be set up."""

    def set_up(self) -> None:
        """Write its configuration, and accept its key if that is pending. It is safe to repeat."""
        try:
            update_file(self._home / "id", f"{self.id}\n")
            master = self._gateway.call("master")
            if master["fingerprint"] and self._config.connections_dir.exists():
                self._forget_other_master(master["fingerprint"])
                update_file(self._config.minion_conf, yaml.safe_dump(self._settings(master)))
            self._accept()
        except (GatewayUnavailable, GatewayError, OSError) as error:
            if self.error != str(error):
                log.warning("The server's minion is not set up: %s", error)
            self.error = str(error)
        else:
            self.error = None

    def _forget_other_master(self, fingerprint: str) -> None:
        """A restore, or joining as the standby, replaces the master's key."""
        known = self._home / "pki" / "minion_master.pub"
        if known.exists() and fingerprint_of(known.read_text()) != fingerprint:
            known.unlink()

    def _accept(self) -> None:
        public = self._home / "pki" / "minion.pub"
        for key in self._gateway.keys(self.id):
            if key["status"] == "pre":
                self._gateway.key_set(self.id, "accepted", fingerprint_of(public.read_text()))
            elif key["status"] != "accepted" or key["denied"]:
                raise GatewayError("invalid", f"Delete the minion key of {self.id}: it is refused")

    def _settings(self, master: dict[str, Any]) -> dict[str, Any]:
        """Those of a host, without what concerns a host: no heartbeat, logs or daemons."""
        shipped = yaml.safe_load((TREE / "conf/salt/minion.d/calamari.conf").read_text())
        del shipped["schedule"]
        address = _LOOPBACK.get(master["interface"], master["interface"])
        sockets = self._config.minion_conf.parent
        return {
            **shipped,
            "whitelist_modules": ["ceph", "config", "event", "grains", "saltutil", "test"],
            "id": self.id,
            "user": pwd.getpwuid(os.geteuid()).pw_name,
            "master": address,
            "ipv6": ":" in address,
            "master_finger": master["fingerprint"],
            "publish_port": master["publish_port"],
            "master_port": master["ret_port"],
            "acceptance_wait_time": 0.5,
            "acceptance_wait_time_max": 2,
            "random_reauth_delay": 1,
            "root_dir": "/",  # Salt would put it in front of the other paths
            "pki_dir": str(self._home / "pki"),
            "cachedir": str(self._home / "cache"),
            "extension_modules": str(self._home / "cache" / "extmods"),
            "sock_dir": str(sockets),
            "pidfile": str(sockets / "minion.pid"),
            "log_file": str(self._home / "minion.log"),
            "log_level_logfile": "quiet",
            # The server's own copy of the agent, so that it needs no sync
            "module_dirs": [str(TREE / "salt/_modules")],
            "utils_dirs": [str(TREE / "salt/_utils")],
            "engines_dirs": [str(TREE / "salt/_engines")],
            "calamari": {
                "connections": str(self._config.connections_dir),
                "metrics": self._metrics(),
                "s3_plain_http": self._config.s3_plain_http,
            },
        }

    def _metrics(self) -> dict[str, Any] | None:
        config = self._config
        if config.carbon_line is None:
            return None
        return {
            "carbon": list(config.carbon_line),
            "other_carbons": str(self._other_carbons),
            "interval": config.metrics_interval,
            "whisper": str(config.whisper_path),
        }

    def send_points_to(self, servers: list[str]) -> None:
        """The addresses of all servers. A standby needs the history of the graphs too."""
        config = self._config
        if config.standby and config.minion_conf.exists() and not is_loopback(config.carbon_bind):
            others = [(it, line_port(config)) for it in servers if it != config.standby.address]
            try:
                update_file(self._other_carbons, json.dumps(others))
            except OSError as error:
                log.warning("The standby gets no points of connected clusters: %s", error)
