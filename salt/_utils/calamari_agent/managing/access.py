"""Which clusters a host knows, and with which keys: their files in /etc/ceph."""

from __future__ import annotations

import errno
import json
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .. import ceph_conf
from ..mon_client import MonClient
from ..problems import AgentError, CommandError
from ..settings import DEFAULT_CLIENT
from . import cluster_rules, files, keys, mgr_module, sealing
from .host import Host, manager_of
from .inputs import Document, Ident, Monitors, Uuid
from .refusals import invalid, refusal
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
    """Make the cluster's file, or change the one line in it. Everybody may read it."""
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
    """The text of a ceph.conf with other monitors, and nothing else changed."""
    line = f"mon_host = {mon_host}"
    there = re.compile(r"^[ \t]*mon[ _-]host[ \t]*=.*$", re.MULTILINE)
    if there.search(text):
        return there.sub(lambda _: line, text, count=1)
    heading = re.compile(r"^[ \t]*\[global\].*$", re.MULTILINE)
    if heading.search(text):
        return heading.sub(lambda found: f"{found[0]}\n{line}", text, count=1)
    return f"[global]\n{line}\n{text}"


def write_keyring(host: Host, fsid: str, entity: str, key: str) -> None:
    """Where Ceph looks for it, beside the cluster's ceph.conf."""
    path = host.places.etc / f"{conf_path(host, fsid).stem}.{entity}.keyring"
    files.write(path, keys.keyring(entity, key))
    _remember(host, fsid, path)


def monitors_of(client: MonClient) -> str:
    """As ceph.conf names them."""
    minimal = client.bytes("config generate-minimal-conf").decode()
    return ceph_conf.parse(minimal)["global"]["mon_host"]


def give_access(here: Host, fsid: Uuid, host: Ident, public_key: Document) -> dict[str, Any]:
    """What another host needs to join the cluster: its ceph.conf, and its keys, sealed for it."""
    manager = manager_of(host)
    with here.connect(fsid) as client:
        secrets = {
            DEFAULT_CLIENT: keys.obtain_as_it_is(client, DEFAULT_CLIENT, keys.AGENT_CAPS),
            manager: keys.obtain(client, manager, keys.MANAGER_CAPS),
        }
        conf = CONF.format(fsid=fsid, mon_host=monitors_of(client))
    return {"conf": conf, "sealed": sealing.seal(secrets, public_key)}


def take_access(host: Host, fsid: Uuid, conf: Document, sealed: Document) -> dict[str, Any]:
    """Keep what `give_access` gave. An administrator's ceph.conf that works is left as it is."""
    told = ceph_conf.parse(conf)["global"]
    if told.get("fsid") != fsid or not told.get("mon_host"):
        raise invalid("conf", f"must name the cluster {fsid} and its monitors")
    secrets = sealing.unseal(sealed, host.settings.pki_dir / "minion.pem")
    with host.alone("access"):
        path = conf_path(host, fsid)
        is_foreign = path.exists() and not is_ours(host, fsid, path)
        if not is_foreign:
            write_conf(host, fsid, told["mon_host"])
        for entity, key in secrets.items():
            write_keyring(host, fsid, entity, key)
        if is_foreign and not _reaches_monitors(host, fsid):
            write_conf(host, fsid, told["mon_host"])
    return {}


def _reaches_monitors(host: Host, fsid: str) -> bool:
    try:
        with host.connect(fsid) as client:
            client.bytes("version")
    except (AgentError, CommandError):
        return False
    return True


def revoke_access(here: Host, fsid: Uuid, host: Ident) -> dict[str, Any]:
    """Delete the key with which another host made daemons."""
    with here.connect(fsid) as client:
        client.bytes("auth del", entity=manager_of(host))
    return {}


def configure(host: Host, fsid: Uuid, mon_host: Monitors) -> dict[str, Any]:
    """Write down where the monitors are now."""
    host.conf(fsid)
    with host.alone("access"):
        write_conf(host, fsid, mon_host)
    return {}


def leave(host: Host, fsid: Uuid) -> dict[str, Any]:
    """Forget a cluster: the files that we have written are removed."""
    require_no_daemons(host, fsid)
    mgr_module.remove_module(host, fsid)
    with host.alone("access"):
        forget(host, fsid)
    return {}


def require_no_daemons(host: Host, fsid: str) -> None:
    """Raises AgentError (`daemons_left`)."""
    left = [daemon.name for daemon in all_daemons(host) if daemon.fsid == fsid]
    if left:
        raise refusal(
            "daemons_left",
            f"{host.settings.hostname} still has {', '.join(left)} of cluster {fsid}",
            "Remove these daemons first",
            errno.EBUSY,
        )


def forget(host: Host, fsid: str) -> None:
    """Remove what we have written of a cluster into /etc."""
    cluster_rules.remove(host, fsid)
    for path in _remembered(host, fsid):
        files.remove(Path(path))
    files.remove(_record(host, fsid))


def is_ours(host: Host, fsid: str, path: Path) -> bool:
    """Whether we have made this file."""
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
    """That a file is ours to remove."""
    files.make_directory(_record(host, fsid).parent)
    known: Mapping[str, None] = dict.fromkeys([*_remembered(host, fsid), str(path)])
    files.write(_record(host, fsid), json.dumps(list(known)))
