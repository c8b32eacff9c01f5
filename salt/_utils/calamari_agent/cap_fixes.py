"""The commands with which an operator creates the agent's cephx user, or adds caps to it."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Protocol

from .protocol.caps import MANAGE as MANAGE
from .protocol.caps import READ_ONLY as READ_ONLY

CEPHADM = Path("/var/lib/ceph")
ROOK = Path("/var/lib/rook")


class Cluster(Protocol):
    """A `ceph_conf.ClusterConf`."""

    @property
    def fsid(self) -> str | None: ...
    @property
    def stem(self) -> str: ...


def grant(user: str, cluster: Cluster | None, caps: Mapping[str, str]) -> str:
    """A line for a shell that adds these caps, by service, and keeps all that the user has.

    `ceph auth caps` replaces all caps, and the agent may not read its own. So the line edits them
    as they are when it runs. Of two lines for one service in a keyring, Ceph takes the last.
    """
    edits = ['/= ""$/d']
    for service, cap in caps.items():
        quoted = cap.replace('"', r'\\"')  # sed removes one backslash, and the keyring the other
        appended = quoted.replace("/", r"\/")
        edits += [f'/caps {service} /s/"$/, {appended}"/', f'/^\\[/a caps {service} = "{quoted}"']
    ceph, where = _ceph_for(cluster)
    sed = shlex.join(["sed", *(word for edit in edits for word in ("-e", edit))])
    return f"{ceph} auth get {shlex.quote(user)} | {sed} | {ceph} auth import -i -  # {where}"


def grant_beside(user: str, present: Mapping[str, str], caps: Mapping[str, str]) -> str:
    """As `grant`, where the user's caps are known. This one is easy to review."""
    words = ["ceph", "auth", "caps", user]
    for service in {**present, **caps}:
        grants = (own[service] for own in (present, caps) if own.get(service))
        words += [service, ", ".join(dict.fromkeys(grants))]
    return shlex.join(words)


def write_keyring(user: str, cluster: Cluster, path: Path | None = None) -> str:
    """A line that writes the user's keyring. A user that exists keeps its caps, and the file keeps
    the keys of others; of two keys of one user, the last counts."""
    ceph, where = _ceph_for(cluster)
    name = shlex.quote(user)
    caps = shlex.join(word for pair in MANAGE.items() for word in pair)
    target = shlex.quote(str(path or f"/etc/ceph/{cluster.stem}.{user}.keyring"))
    return (
        f"(umask 077; {{ {ceph} auth get {name} || {ceph} auth get-or-create {name} {caps}; }} "
        f">>{target})  # {where}; if that is not this host, copy the file here"
    )


def _ceph_for(cluster: Cluster | None) -> tuple[str, str]:
    """How an administrator of this cluster calls `ceph`, and where."""
    if cluster and cluster.fsid and any(CEPHADM.glob(f"{cluster.fsid}/*/unit.run")):
        where = "as root on a host with the label _admin, outside of cephadm shell"
        return f"cephadm shell --fsid {cluster.fsid} -- ceph", where
    if any(ROOK.glob("*/*.config")):
        return "ceph", "in the toolbox of Rook"
    other = f" --cluster {shlex.quote(cluster.stem)}" if cluster and cluster.stem != "ceph" else ""
    return f"ceph{other}", "on a host with the admin keyring"
