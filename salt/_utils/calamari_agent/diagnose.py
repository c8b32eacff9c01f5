"""`ceph.diagnose`: the chain from ceph.conf to the cluster, link by link, with words and a fix."""

from __future__ import annotations

import dataclasses
from typing import Any

from . import __version__, ceph_conf, containers, daemons, heartbeat, mon_client
from .problems import CAPS, MANAGE, AgentError, CommandError, Problem, in_words
from .settings import Settings

Check = dict[str, Any]

# One read command for each capability that reports need.
_NEEDED = (
    ("mon", "status"),
    ("mon", "osd dump"),
    ("mon", "osd metadata"),
    ("mgr", "pg stat"),
)


def run(settings: Settings) -> list[Check]:
    """Every check of every cluster known here: `{"check", "ok", "message", "fix"}`."""
    checks: list[Check] = []
    confs, problems = ceph_conf.find(settings)
    checks += [_failed("ceph.conf", found) for found in problems]
    if not confs and not problems:
        checks.append(_without_conf(settings))
    here = daemons.look(settings)
    if mon_client.lacks_bindings(here):
        checks.append(_failed("rados binding", mon_client.no_binding_problem()))
    elif not mon_client.HAS_RADOS:
        checks.append(
            _passed("rados binding", "Hosts of monitors use the librados of their containers")
        )
    else:
        checks.append(_passed("rados binding", "librados can be used from the minion's Python"))
    examined: set[str] = set()
    for conf in confs:
        if conf.fsid in examined:
            continue  # a copy that nobody uses
        examined |= {conf.fsid} if conf.fsid else set()
        checks.append(_passed("ceph.conf", f"{conf.path} names cluster {conf.fsid or conf.name}"))
        if not _only_reports(here, conf.fsid):
            checks += _cluster(settings, conf)
    return [*checks, *_sockets(settings, here), _management(settings)]


def examine(settings: Settings, limit: float) -> dict[str, Any]:
    """What the server's doctor asks for: `{"agent_version", "checks"}`.

    The checks are those of `run` and that of the watch engine. Nothing is waited for longer than
    `limit` seconds.
    """
    hasty = dataclasses.replace(
        settings, command_timeout=max(1, min(settings.command_timeout, int(limit)))
    )
    return {"agent_version": __version__, "checks": [*run(hasty), _watch(settings)]}


def _only_reports(here: daemons.Found, fsid: str | None) -> bool:
    """A host with containers of this cluster but no monitor needs neither a key nor a client."""
    pids = (one["pid"] for one in here.services.values() if one["fsid"] == fsid)
    return fsid not in here.by_fsid() and any(containers.of_process(pid).pid for pid in pids)


def _without_conf(settings: Settings) -> Check:
    if settings.manage:
        return _passed("ceph.conf", "This host is managed, and gets one with its first daemon")
    return _failed("ceph.conf", ceph_conf.no_conf_problem(settings))


def _management(settings: Settings) -> Check:
    """Never a fault: many hosts are only to report."""
    if settings.manage:
        return _passed("management", "Calamari may run daemons on this host and use its disks")
    told = _passed("management", "This host only reports: Calamari may not run daemons on it")
    return {**told, "fix": MANAGE}


def _watch(settings: Settings) -> Check:
    if not mon_client.HAS_RADOS and mon_client.lacks_bindings(daemons.look(settings)):
        return _failed("watch engine", mon_client.no_binding_problem())
    state = heartbeat.read_watch_state(settings)
    if not state.fresh:
        return {
            "check": "watch engine",
            "ok": False,
            "message": "The engine ceph_watch has not been heard in the minion for"
            f" {3 * settings.pulse_period:g} s: changes are noticed by the scheduled heartbeat only",
            "fix": "Let the minion's configuration say `engines: [{ceph_watch: {}}]`"
            " (conf/salt/minion.d/calamari.conf), then restart salt-minion",
        }
    told = [found for found in state.problems if found["code"] != "watch_starting"]
    if told:
        return _failed("watch engine", told[0])
    watched = ", ".join(state.watched) or "no cluster: no monitor runs on this host"
    return _passed("watch engine", f"The engine runs and watches {watched}")


def _cluster(settings: Settings, conf: ceph_conf.ClusterConf) -> list[Check]:
    try:
        client = mon_client.connect(settings, conf)
    except AgentError as error:
        return [_failed("keyring", error.problem)]
    who = client.credentials
    checks = [_passed("keyring", f"{who.keyring} holds the key of {who.client}")]
    try:
        with client:
            checks.append(_passed("monitors", f"The monitors of {conf.name} answer"))
            checks.append(_passed("authentication", f"They accept {who.client}"))
            checks.append(_capabilities(settings, client))
            checks.append(_identity(conf, client))
    except AgentError as error:
        refused = error.problem["code"] == "authentication_failed"
        if refused:
            checks.append(_passed("monitors", f"The monitors of {conf.name} answer"))
        checks.append(_failed("authentication" if refused else "monitors", error.problem))
    return checks


def _capabilities(settings: Settings, client: mon_client.MonClient) -> Check:
    for service, prefix in _NEEDED:
        code, _out, said = client.raw({"prefix": prefix, "format": "json"})
        if code:
            words = in_words(abs(code), said)
            return {
                "check": "capabilities",
                "ok": False,
                "message": f"{client.credentials.client} may not run '{prefix}' ({service}): {words}",
                "fix": f"ceph auth caps {settings.client_name} {CAPS}",
            }
    return _passed("capabilities", f"{client.credentials.client} may read what reports need")


def _identity(conf: ceph_conf.ClusterConf, client: mon_client.MonClient) -> Check:
    try:
        fsid: str | None = client.json("status").get("fsid")
    except CommandError as error:
        return {
            "check": "fsid",
            "ok": False,
            "message": f"'status' failed: {error.message}",
            "fix": f"Give {client.credentials.client} the capability mon 'allow rw'",
        }
    if conf.fsid and fsid and conf.fsid != fsid:
        return {
            "check": "fsid",
            "ok": False,
            "message": f"{conf.path} says fsid {conf.fsid}, but its monitors are of {fsid}",
            "fix": f"Correct fsid or mon_host in {conf.path}",
        }
    return _passed("fsid", f"The monitors are of cluster {fsid}")


def _sockets(settings: Settings, found: daemons.Found) -> list[Check]:
    checks = [_failed("admin sockets", problem) for problem in found.problems]
    if found.services:
        names = ", ".join(sorted(found.services))
        checks.append(_passed("admin sockets", f"{names} answer in {settings.run_dir}"))
    elif settings.manage:
        checks.append(_passed("admin sockets", "No daemon runs on this host, which is managed"))
    elif not found.problems:
        checks.append(
            {
                "check": "admin sockets",
                "ok": False,
                "message": f"No Ceph daemon has an admin socket in {settings.run_dir}",
                "fix": "Start this host's daemons, or set calamari: run_dir: to the directory "
                "that holds their admin sockets",
            }
        )
    return checks


def _passed(check: str, message: str) -> Check:
    return {"check": check, "ok": True, "message": message, "fix": ""}


def _failed(check: str, found: Problem) -> Check:
    return {"check": check, "ok": False, "message": found["message"], "fix": found["fix"]}
