"""`status` and `health`: what they print is never more reassuring than what is known."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from typing import Any

from ..errors import ApiError
from ..sizes import rounded
from . import fleet, judging, saved_report, space_left
from .calls import Calls
from .output import Row, cell, printable, tell, verdict_text

STATES = {"HEALTH_OK": "ok", "HEALTH_WARN": "warning", "HEALTH_ERR": "error"}
PGS_STALE = {
    "no_manager": "No manager answers",
    "no_reports": "OSDs that count as up do not report to the manager",
    "slow_manager": "The manager lists the PGs too slowly",
}


def notes(cluster: Row) -> Iterator[str]:
    if cluster.get("release_note"):  # an older server has none
        yield cluster["release_note"]
    if cluster.get("pg_summary_stale"):
        cause = PGS_STALE.get(cluster.get("pg_summary_cause", ""), PGS_STALE["no_manager"])
        yield f"{cause}, so the states of PGs and the usage are stale"


def verdict_of(given: Row | None, level: str | None, is_stale: bool) -> Row:
    """The server's verdict. One of release 2.2 or earlier gives none."""
    if given is not None:
        return given
    if is_stale or level not in STATES:
        return judging.unknown(f"There is no current report. The last known health is {level}")
    return {"state": STATES[level], "reason": "" if level == "HEALTH_OK" else level}


def cluster_verdict(cluster: Row) -> Row:
    return verdict_of(cluster.get("health_verdict"), cluster["health"], cluster["stale"])


def status(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read("cluster", calls.cluster())
    ceph, verdict = None, cluster_verdict(row)
    data = "of unknown age" if row["age"] is None else f"{row['age']:.0f} s old"
    if row["stale"]:  # asking the monitors would only end in a time-out
        data = f"STALE: the cluster does not report, and the last report is {data}"
    else:
        reply = calls.send("status", "list")
        calls.warn_if_stale(reply)
        ceph, data = reply.data, "STALE" if reply.stale else data
        verdict = verdict_of(ceph.get("verdict"), ceph["health"]["status"], reply.stale)
    calls.status = judging.conclude(options, verdict)
    overview = _overview(calls, row["id"])
    # The fleet waits for no cluster, so its figures may be some minutes old
    if overview and ceph and (usage := calls.read_if_quick("df")) and "space_left" in usage:
        overview = {**overview, "space_left": usage["space_left"]}
    ending = [("Data", data), *(("Note", each) for each in notes(row))]
    _print_status(f"{row['display_name']} ({row['id']})", verdict, ceph, overview, ending)
    return {"verdict": verdict, "cluster": row, "status": ceph, "overview": overview}


def status_of_report(options: argparse.Namespace, calls: Calls) -> Any:
    """Print the same for a saved report, and return its row of the fleet."""
    judged = saved_report.judge("status", options)
    row = judged["row"]
    calls.status = judging.conclude(options, judged["health"])
    when = judged["saved_at"][:19].replace("T", " ") or "an unknown time"
    ending = [("Data", f"a report of {when}"), ("Note", judged["limits"])]
    name = f"{row['name']} ({row['id']})" if row["id"] else row["name"]
    _print_status(name, judged["health"], judged["status"], row, ending)
    return row


def _print_status(
    name: str, health: Row, ceph: Row | None, overview: Row | None, ending: list[tuple[str, str]]
) -> None:
    is_known = ceph is not None and health["state"] != "unknown"
    lines = [
        ("Cluster", name),
        *(_overview_lines(overview) if overview else ()),
        ("Health", ceph["health"]["status"] if ceph and is_known else verdict_text(health)),
        *(_summary(ceph) if ceph else ()),
        *_space_lines(overview),
        *ending,
    ]
    for label, text in lines:
        print(f"{label:<10}{printable(text)}")


def _space_lines(overview: Row | None) -> Iterator[tuple[str, str]]:
    for number, line in enumerate(space_left.lines((overview or {}).get("space_left"))):
        yield "" if number else "Space", line


def _overview(calls: Calls, fsid: str) -> Row | None:
    """Return the cluster's row of the fleet; None if the server or the role has no fleet."""
    try:
        rows: list[Row] = calls.read("fleet", cluster=fsid)
    except ApiError:
        return None
    return next((row for row in rows if row["id"] == fsid), None)


def _overview_lines(row: Row) -> Iterator[tuple[str, str]]:
    yield "Verdict", "no contact" if row["stale"] else fleet.verdict_now(row)["state"]
    risks = [fleet.risks_text(row), *fleet.concern_lines(row, risks=True)]
    for label, lines in (
        ("Attention", fleet.concern_lines(row, risks=False)),
        ("Risks", risks if "standing_risks" in row else []),
        ("Running", fleet.work_lines(row)),
    ):
        for number, line in enumerate(lines):
            yield "" if number else label, line


def _summary(ceph: Row) -> Iterator[tuple[str, str]]:
    """Yield the lines of `ceph status`. That of a saved report lacks some sections."""
    for code, check in ceph.get("health", {}).get("checks", {}).items():
        yield "", f"{code}: {check['summary']['message']}" + " (muted)" * check.get("muted", 0)
    if (quorum := ceph.get("quorum_names")) is not None:
        total = ceph["monmap"].get("num_mons", "?")
        yield "Monitors", f"{len(quorum)} of {total} in quorum: {', '.join(quorum)}"
    if (mgr := ceph.get("mgrmap")) is not None:
        standbys = mgr.get("num_standbys", 0)
        yield "Managers", f"{int(mgr.get('available', 0))} active, {standbys} standby"
    if (osds := ceph.get("osdmap")) is not None:
        total, up, within = (osds.get(f"num_{kind}osds", 0) for kind in ("", "up_", "in_"))
        yield "OSDs", f"{up} of {total} up, {within} in"
    if (pgs := ceph.get("pgmap")) is not None:
        rates = [("I/O", _rates(pgs))] if mgr is not None else []
        for label, text in (*_of_the_manager(pgs), *rates):
            yield label, f"unknown; last known: {text}" if ceph.get("pgmap_stale") else text


def _of_the_manager(pgs: Row) -> Iterator[tuple[str, str]]:
    states = [f"{each['count']} {each['state_name']}" for each in pgs.get("pgs_by_state", ())]
    yield "PGs", ", ".join(states) or "none"
    yield "Pools", f"{pgs.get('num_pools', 0)}, with {pgs.get('num_objects', 0):,} objects"
    if total := pgs.get("bytes_total"):
        used = pgs["bytes_used"]
        yield "Usage", f"{rounded(used)} of {rounded(total)} ({used / total:.0%})"


def _rates(pgs: Row) -> str:
    keys = {"read": "read_bytes", "written": "write_bytes", "recovered": "recovering_bytes_per"}
    rates = {word: pgs.get(f"{key}_sec") for word, key in keys.items()}
    busy = [f"{rounded(rate)}/s {word}" for word, rate in rates.items() if rate]
    return ", ".join(busy) or "idle"


def health(options: argparse.Namespace, calls: Calls) -> Any:
    reply, checks = calls.send("health", "list"), calls.read("health_check")
    verdict = verdict_of(reply.data.get("verdict"), reply.data["status"], reply.stale)
    calls.warn_if_stale(reply)
    calls.status = judging.conclude(options, verdict)
    if not options.nagios:
        is_known = verdict["state"] != "unknown"
        tell(reply.data["status"] if is_known else verdict_text(verdict))
    if checks and reply.stale:
        print("The last known checks:")
    for row in checks:
        state = "muted" if row["muted"] else row["severity"]
        since = f", since {cell('since', row['since'])}" if row["since"] else ""
        print(printable(f"{row['id']} ({state}{since}): {row['summary']}"))
        for line in () if row["muted"] else (*row["detail"], row["advice"]):
            if line:
                print(f"    {printable(line)}")
    if not reply.stale and not options.nagios:
        for line in _unclean_lines(_overview(calls, calls.cluster())):
            print(printable(line))
    return {"verdict": verdict, "stale": reply.stale, "health": reply.data, "checks": checks}


def _unclean_lines(overview: Row | None) -> Iterator[str]:
    """Yield why PGs are not clean. Ceph has no health check for those that are only remapped."""
    concerns = overview.get("concerns", []) if overview else []
    unclean = [each for each in concerns if each.get("unclean") and not each["folded"]]
    if unclean:
        yield "PGs that are not clean:"
    for concern in unclean:
        yield from (f"    {line}" for line in fleet.lines_of(concern))
