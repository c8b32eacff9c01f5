"""Diamond on a managed host: the agent applies the Salt state `calamari.diamond`, and no other.

The minion itself may not apply states, so a `salt-call` with a configuration of its own does.
"""

from __future__ import annotations

import contextlib
import errno
import hashlib
import json
import logging
import socket
import sys
import time
from collections.abc import Mapping
from typing import Any

from .. import programs
from ..protocol.hosts import is_loopback
from ..protocol.problems import AgentError, refusal
from . import files, tools
from .host import Host
from .inputs import Address, Addresses, Count, Ident, Object
from .systemd_units import SystemdUnits, systemctl
from .units import Unit

log = logging.getLogger(__name__)

UNIT = "calamari-diamond"
UNIT_FILE = f"etc/systemd/system/{UNIT}.service"
HOME, ETC, SPOOL = f"opt/{UNIT}", f"etc/{UNIT}", f"var/spool/{UNIT}"
MARK = f"{ETC}/automatic"
"""Exists while the agent maintains Diamond, with a digest of what it has installed completely.
The state removes it when root applies it."""
OF_THE_MINION = (
    *("id", "master", "master_port", "publish_port", "master_finger", "pki_dir", "ipv6"),
    *("transport", "ssl", "fips_mode", "encryption_algorithm", "signing_algorithm", "hash_type"),
    *("verify_master_pubkey_sign", "master_sign_key_name", "saltenv", "pillarenv"),
)
"""The settings by which `salt-call` reaches the master as this minion."""
SALT_CALL = ("nice", sys.executable, "-c", "from salt.scripts import salt_call; salt_call()")
LIMIT = 600.0
STARTED_AFTER = 3.0
"""Seconds that Diamond must have run to count as running."""


def install(
    host: Host,
    release: Ident,
    port: Count,
    interval: Count,
    minion: Object,
    pillar: Object,
    address: Address | None = None,
    servers: Addresses | None = None,
) -> dict[str, Any]:
    """Install or update Diamond if anything has changed, and check that it runs and reaches carbon.

    `release` is a digest of the state's files, `address` is carbon's (None: the master's). `minion`
    and `pillar` (`calamari:diamond`) come from the Salt module, not from its caller. With a standby,
    `servers` has the addresses of both.
    """
    with host.lock("diamond"):
        if not host.confs():  # it has left while this call was on its way
            return {"state": "unused"}
        if _is_of_somebody_else(host):
            return {"state": "manual"}
        master = str(minion["master"])
        carbon = str(
            pillar.get("carbon")
            or ",".join(_carbon(each, port, master) for each in servers or [address or master])
        )
        wanted = _settings(host, pillar, carbon, interval)
        digest = hashlib.sha256(json.dumps([release, wanted], sort_keys=True).encode()).hexdigest()
        mark = host.places.root / MARK
        if not mark.exists() or mark.read_text() != digest:
            files.make_directory(mark.parent, mode=0o755)
            files.write(mark, "")
            _apply_state(host, minion, wanted)
            _restart(host)
            files.write(mark, digest)
        _require_running(host)
    _require_reachable(carbon)
    return {"state": "running", "carbon": carbon}


def remove_if_unused(host: Host) -> None:
    """Remove the agent's Diamond from a host that has left its last cluster. Never raises."""
    root = host.places.root
    try:
        with host.lock("diamond"):
            if (root / MARK).exists() and not _is_of_somebody_else(host) and not host.confs():
                host.units.stop(UNIT)
                host.units.remove(UNIT)
                for path in (UNIT_FILE, HOME, SPOOL, ETC):
                    files.remove(root / path)
    except (AgentError, OSError):
        log.exception("Diamond cannot be removed")


def _is_of_somebody_else(host: Host) -> bool:
    """Whether root has applied the state, or masked the unit."""
    root = host.places.root
    is_installed = (root / ETC).exists() or (root / UNIT_FILE).exists()
    return (root / UNIT_FILE).is_symlink() or (is_installed and not (root / MARK).exists())


def _carbon(address: str, port: int, master: str) -> str:
    """Raises AgentError: on any host but the server, its loopback address leads elsewhere."""
    if is_loopback(address) and not _is_this_host(master):
        raise refusal(
            "carbon_on_loopback",
            f"carbon listens only on the server's loopback address {address}, "
            "which other hosts cannot reach",
            "Set [graphite] carbon_bind and carbon_line in calamari.conf to the server's address "
            "on the hosts' network, then run `calamari-ctl metrics configure` and "
            f"`systemctl restart calamari.target`. Port {port} has no authentication: let only the "
            "Ceph hosts reach it",
            errno.EADDRNOTAVAIL,
        )
    return f"{address}:{port}"


def _is_this_host(name: str) -> bool:
    """Connecting a UDP socket sends nothing, but chooses the source address."""
    try:
        family, kind, _, _, target = socket.getaddrinfo(name, 9, type=socket.SOCK_DGRAM)[0]
        with socket.socket(family, kind) as probe:
            probe.connect(target)
            return is_loopback(str(target[0])) or probe.getsockname()[0] == target[0]
    except OSError:
        return False


def _settings(host: Host, pillar: Object, carbon: str, interval: int) -> dict[str, Any]:
    """The state's pillar: the agent's settings, then the site's, then those that cannot differ."""
    settings, root = host.settings, host.places.root
    return {
        "run_dirs": [str(settings.run_dir)],
        "ceph_conf": list(settings.ceph_conf),
        "client": settings.client_name,
        "keyring": str(settings.keyring or ""),
        **pillar,
        "carbon": carbon,
        "interval": interval,
        "automatic": True,
        "home": str(root / HOME),
        "etc": str(root / ETC),
        "unit_dir": str((root / UNIT_FILE).parent),
        # librados comes with Ceph, whose installation must not wait for apt's lock
        "manage_packages": False,
        "manage_service": False,
    }


def _apply_state(host: Host, minion: Object, wanted: Object) -> None:
    """Raises AgentError (`diamond_not_installed`)."""
    directory = files.make_directory(host.settings.make_state_dir() / "diamond")
    config = {
        **minion,
        "cachedir": str(directory / "cache"),
        "sock_dir": str(directory / "sock"),
        "log_file": str(directory / "log"),
        "enable_fqdns_grains": False,
        "enable_gpu_grains": False,
    }
    files.write(directory / "minion", json.dumps(config))
    pillar = json.dumps({"calamari": {"diamond": wanted}})
    state = ["state.apply", "calamari.diamond", f"pillar={pillar}"]
    args = [*SALT_CALL, "-c", str(directory), "--out=json", *state]
    if why := _failure(programs.run(args, limit=LIMIT, dies_with_us=True)):
        raise refusal(
            "diamond_not_installed",
            f"The Salt state calamari.diamond failed: {why}",
            f"See {directory / 'log'} on the host",
            errno.EIO,
        )


def _failure(done: Mapping[str, Any]) -> str:
    """Why a state run failed; empty if it did not."""
    try:
        outcomes = json.loads(done["out"])["local"]
    except (ValueError, KeyError, TypeError):
        return tools.last_lines(done["err"] or done["out"], done["status"])
    if not isinstance(outcomes, dict):  # it could not be compiled
        return tools.last_lines("\n".join(outcomes) if isinstance(outcomes, list) else outcomes, 1)
    failed = [outcome for outcome in outcomes.values() if not outcome["result"]]
    if not failed:
        return ""
    first = min(failed, key=lambda outcome: outcome.get("__run_num__", 0))
    return tools.last_lines(first["changes"].get("stderr") or str(first["comment"]), 1)


def _restart(host: Host) -> None:
    """The state has written systemd's unit; the agent's supervisor needs one of its own."""
    if isinstance(host.units, SystemdUnits):
        systemctl("daemon-reload")
    else:
        home, config = host.places.root / HOME, host.places.root / ETC / "diamond.conf"
        argv = ("nice", f"{home}/venv/bin/python", "-m", "calamari_diamond", f"--config={config}")
        environment = {"PYTHONPATH": f"{home}/lib:{home}/libraries", "PYTHONDONTWRITEBYTECODE": "1"}
        host.units.put(Unit(UNIT, "Diamond", argv, str(host.places.run), environment))
    host.units.restart(UNIT)


def _require_running(host: Host) -> None:
    """Raises AgentError (`diamond_not_running`). One that root has stopped stays so."""
    pid = host.units.states([UNIT])[UNIT].pid
    try:
        if pid:
            time.sleep(max(0.0, programs.started_at(pid) + STARTED_AFTER - time.time()))
            if host.units.states([UNIT])[UNIT].pid == pid:
                return
    except FileNotFoundError:
        pass  # it has just exited
    lines = host.units.last_log_lines(UNIT).strip().splitlines()[-1:]
    raise refusal(
        "diamond_not_running",
        "; its last log line: ".join(["Diamond is installed, but does not run", *lines]),
        f"systemctl restart {UNIT}; journalctl -u {UNIT} -n 50  # on the host",
        errno.ESRCH,
    )


def _require_reachable(carbon: str) -> None:
    """Raises AgentError (`carbon_unreachable`). Of two, one is enough: the server reports a
    standby that is down."""
    for each in carbon.split(","):
        address, _, port = each.strip().rpartition(":")
        try:
            with socket.create_connection((address.strip("[]"), int(port)), 5) as wire:
                # carbon resets the connection of a host that it does not admit
                wire.shutdown(socket.SHUT_WR)
                wire.settimeout(1)
                with contextlib.suppress(socket.timeout):  # a busy carbon reads nothing
                    wire.recv(1)
                return
        except OSError as error:
            why = error.strerror or error
    raise refusal(
        "carbon_unreachable",
        f"Diamond runs, but cannot reach carbon at {carbon} ({why}), and spools its points",
        "Check `systemctl status calamari-carbon`, [graphite] carbon_bind and the firewall on "
        "the server. If NAT changes this host's address, add it to [graphite] carbon_senders",
        errno.EHOSTUNREACH,
    )
