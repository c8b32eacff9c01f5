"""A host's access to clusters: their ceph.conf and keyrings in /etc/ceph."""

from __future__ import annotations

import errno
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .. import ceph_conf
from ..mon_client import MonClient
from ..protocol import conf_files
from ..protocol.problems import AgentError, CommandError, invalid, refusal
from ..protocol.sealing import seal
from ..settings import DEFAULT_CLIENT, FALLBACK_CLIENT
from . import cluster_rules, diamond, files, keys, mgr_module, packaged, sealing
from .host import Host, deploy_user_of
from .inputs import Document, Ident, Monitors, Uuid
from .site import all_daemons

CONF = """\
# Written by Calamari, which keeps mon_host as it has to be. What you add stays.
[global]
fsid = {fsid}
mon_host = {mon_host}
"""


def conf_path(host: Host, fsid: str) -> Path:
    """`ceph.conf` belongs to the host's first cluster."""
    known = {conf.fsid: conf.path for conf in ceph_conf.find(host.settings)[0]}
    first = host.places.etc / "ceph.conf"
    return known.get(fsid) or (host.places.etc / f"{fsid}.conf" if first.exists() else first)


def write_conf(host: Host, fsid: str, mon_host: str) -> Path:
    """Create the cluster's ceph.conf (world-readable), or update its `mon_host` line."""
    path = conf_path(host, fsid)
    if path.exists():
        text = with_mon_host(path.read_text(), mon_host)
    else:
        files.make_directory(path.parent, mode=0o755)
        text = CONF.format(fsid=fsid, mon_host=mon_host)
        _remember(host, fsid, path)
    if not path.exists() or path.read_text() != text:
        files.write(path, text, mode=0o644)
    return path


def with_mon_host(text: str, mon_host: str) -> str:
    """Set the cluster's `mon_host` in a ceph.conf and leave everything else unchanged.

    The section of one client keeps its own, which may lead to another cluster.
    """
    option = f"mon_host = {mon_host}"
    is_missing = "mon_host" not in conf_files.parse(text)["global"]
    parts = []
    for line in conf_files.lines(text):
        if line.key == "mon_host" and line.section in ("global", "client"):
            parts.append(option + line.end)
        elif is_missing and line.is_heading and line.section == "global":
            parts.append(f"{line.text}\n{option}{line.end}")
            is_missing = False
        else:
            parts.append(line.text + line.end)
    start = f"[global]\n{option}\n" if is_missing else ""
    return start + "".join(parts)


def write_keyring(host: Host, fsid: str, entity: str, key: str) -> None:
    """Write a keyring beside the cluster's ceph.conf, where Ceph looks for it."""
    path = host.places.etc / f"{conf_path(host, fsid).stem}.{entity}.keyring"
    files.write(path, keys.keyring(entity, key))
    _remember(host, fsid, path)


def admin_keyring(host: Host, fsid: str, conf: Path) -> str:
    """Return `ours` if `leave` would delete the keyring of client.admin, `other` if it would stay,
    and nothing if the host has none."""
    path = host.places.etc / f"{conf.stem}.{FALLBACK_CLIENT}.keyring"
    if not path.exists():
        return ""
    return "ours" if is_ours(host, fsid, path) else "other"


def monitors_of(client: MonClient) -> str:
    """The cluster's `mon_host`."""
    minimal = client.bytes("config generate-minimal-conf").decode()
    return ceph_conf.parse(minimal)["global"]["mon_host"]


def give_access(here: Host, fsid: Uuid, host: Ident, public_key: Document) -> dict[str, Any]:
    """The ceph.conf and the cephx keys that another host needs, the keys sealed for it."""
    manager = deploy_user_of(host)
    with here.connect(fsid) as client:
        secrets = {
            DEFAULT_CLIENT: keys.obtain_keeping_caps(client, DEFAULT_CLIENT, keys.AGENT_CAPS),
            manager: keys.obtain(client, manager, keys.DEPLOY_CAPS),
        }
        conf = CONF.format(fsid=fsid, mon_host=monitors_of(client))
    return {"conf": conf, "sealed": seal(secrets, public_key)}


def take_access(host: Host, fsid: Uuid, conf: Document, sealed: Document) -> dict[str, Any]:
    """Install the result of `give_access`. An administrator's working ceph.conf is kept."""
    options = ceph_conf.parse(conf)["global"]
    if options.get("fsid") != fsid or not options.get("mon_host"):
        raise invalid("conf", f"must name the cluster {fsid} and its monitors")
    secrets = sealing.unseal(sealed, host.settings.pki_dir / "minion.pem")
    with host.lock("access"):
        path = conf_path(host, fsid)
        is_foreign = path.exists() and not is_ours(host, fsid, path)
        if not is_foreign:
            write_conf(host, fsid, options["mon_host"])
        for entity, key in secrets.items():
            write_keyring(host, fsid, entity, key)
        if is_foreign and not _reaches_monitors(host, fsid):
            write_conf(host, fsid, options["mon_host"])
    return {}


def _reaches_monitors(host: Host, fsid: str) -> bool:
    try:
        with host.connect(fsid) as client:
            client.bytes("version")
    except (AgentError, CommandError):
        return False
    return True


def revoke_access(here: Host, fsid: Uuid, host: Ident) -> dict[str, Any]:
    """Delete the cephx user with which another host deployed daemons."""
    with here.connect(fsid) as client:
        client.bytes("auth del", entity=deploy_user_of(host))
    return {}


def configure(host: Host, fsid: Uuid, mon_host: Monitors) -> dict[str, Any]:
    """Update `mon_host` in the cluster's ceph.conf."""
    host.conf(fsid)
    with host.lock("access"):
        write_conf(host, fsid, mon_host)
    return {}


def leave(host: Host, fsid: Uuid) -> dict[str, Any]:
    """Remove the files that Calamari wrote for a cluster; with the last one, also Diamond."""
    require_no_daemons(host, fsid)
    mgr_module.remove_module(host, fsid)
    with host.lock("access"):
        forget(host, fsid)
    diamond.remove_if_unused(host)
    return {}


def require_no_daemons(host: Host, fsid: str, include_packaged: bool = False) -> None:
    """Raises AgentError (`daemons_left`). `include_packaged`: also those in Ceph's own units."""
    left, where = [daemon.name for daemon in all_daemons(host) if daemon.fsid == fsid], ""
    if include_packaged and not left:
        left = [daemon.name for daemon, _ in packaged.daemons(host, fsid)]
        where = " in Ceph's own units"
    if left:
        raise refusal(
            "daemons_left",
            f"{host.settings.hostname} still has {', '.join(left)} of cluster {fsid}{where}",
            "Remove these daemons first",
            errno.EBUSY,
        )


def forget(host: Host, fsid: str) -> None:
    """Remove the cluster's files that Calamari wrote to /etc."""
    cluster_rules.remove(host, fsid)
    for path in _remembered(host, fsid):
        files.remove(Path(path))
    files.remove(_record(host, fsid))


def is_ours(host: Host, fsid: str, path: Path) -> bool:
    """Whether Calamari created this file."""
    return str(path) in _remembered(host, fsid)


def _record(host: Host, fsid: str) -> Path:
    return host.places.home / "access" / f"{fsid}.json"


def _remembered(host: Host, fsid: str) -> list[str]:
    try:
        found: list[str] = json.loads(_record(host, fsid).read_text())
    except FileNotFoundError:
        return []
    return found


def _remember(host: Host, fsid: str, path: Path) -> None:
    """Record that Calamari created this file and may remove it."""
    files.make_directory(_record(host, fsid).parent)
    known: Mapping[str, None] = dict.fromkeys([*_remembered(host, fsid), str(path)])
    files.write(_record(host, fsid), json.dumps(list(known)))
