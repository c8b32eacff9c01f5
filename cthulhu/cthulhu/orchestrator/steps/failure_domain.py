"""The failure domain of the default CRUSH rule, in a cluster that Calamari bootstraps.

    bootstrap ─► one host: `osd` ─► a second host has OSDs: `host`
            └──► several hosts: `host`, or what `osd_crush_chooseleaf_type` says

Ceph reads that option only while its first monitor writes the first map, before there is a
configuration database. So the rule is edited afterwards. Once the last state is reached, or
somebody has given the rule other steps, it is never touched again.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from calamari_api.resources.crush_rule import StepInput
from calamari_api.risks import NEVER_CLEAN

from ...cluster.crush import Crush, CrushRule
from ...cluster.crush_steps import parse
from ...errors import listed
from ...requests.crush_expectations import CrushRuleIs
from ...requests.plan import Plan
from ..snapshot import ClusterSnapshot
from . import osds
from .step import Finding, Finished, Step, Wait, by_monitors

KEY = "failure domain"
"""Annotation, while Calamari may change the rule: `NEW`, the option's value, or `ONE_HOST`."""
NEW, ONE_HOST = "new", "one host"
OPTION = "osd_crush_chooseleaf_type"
RULE, OSD, HOST = "replicated_rule", "osd", "host"


def initial_state(settings: Mapping[str, Mapping[str, Any]]) -> str:
    """The annotation for a cluster that is about to be bootstrapped with these options."""
    return option(settings) or NEW


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    state = snapshot.cluster.annotations.get(KEY)
    if state is None or not snapshot.current or not snapshot.osd_map or KEY in snapshot.in_progress:
        return
    crush, rule = snapshot.osd_map.crush, snapshot.osd_map.rule_by_name.get(RULE)
    domain = _domain_of(rule) if rule else None
    desired = target(snapshot)
    if rule is None or domain is None:
        yield Finished(KEY)
    elif desired is None:
        yield Wait("osd", f"{OPTION} is not the number of a CRUSH bucket type: 0 is osd, 1 is host")
    elif state != ONE_HOST:
        next_state = ONE_HOST if desired == OSD and len(snapshot.hosts) == 1 else None
        if next_state or desired != domain:
            yield _edit(snapshot, crush, rule, desired).annotating(KEY, next_state)
        else:
            yield Finished(KEY)
    elif len(_hosts_with_osds(snapshot)) < 2:
        return
    elif domain != OSD:
        yield Finished(KEY)
    elif desired == OSD:
        yield Wait(
            "osd", f"All replicas of an object may be on one host: remove {OPTION} from the spec"
        )
    elif _osds_are_coming(snapshot):
        return
    elif why := _why_too_few_hosts(snapshot, rule):
        yield Wait("osd", why, needs_person=True)
    else:
        yield _edit(snapshot, crush, rule, desired).annotating(KEY, None)


def is_one_host(snapshot: ClusterSnapshot) -> bool:
    """Return whether Calamari has bootstrapped the cluster on one host, which still has all OSDs."""
    return snapshot.cluster.annotations.get(KEY) == ONE_HOST and len(_hosts_with_osds(snapshot)) < 2


def target(snapshot: ClusterSnapshot) -> str | None:
    """The bucket type that the rule is to have next. None: the option names no type."""
    state = snapshot.cluster.annotations.get(KEY, NEW)
    number = option(snapshot.cluster.policy.get("config", {}))
    number = number or ("" if state in (NEW, ONE_HOST) else state)
    if not number:
        return OSD if state == NEW and len(snapshot.hosts) == 1 else HOST
    types = {"0": OSD, "1": HOST}
    if snapshot.osd_map:
        types |= {str(kind.type_id): kind.name for kind in snapshot.osd_map.crush.types}
    return types.get(number)


def planned(snapshot: ClusterSnapshot, getting_osds: set[str]) -> str | None:
    """The bucket type that a step is going to give the rule, once these hosts have OSDs too."""
    state, desired = snapshot.cluster.annotations.get(KEY), target(snapshot)
    if state == ONE_HOST:
        has_grown = len(_hosts_with_osds(snapshot) | getting_osds) > 1
        return desired if has_grown and desired != OSD else None
    return desired if state is not None and desired != HOST else None


def describe(domain: str) -> str:
    return f"replicas on different {'OSD' if domain == OSD else domain}s"


def option(settings: Mapping[str, Mapping[str, Any]], wanted: str = OPTION) -> str:
    """Return the value that the monitors get from these sections; empty if they get none."""
    values = [
        str(value).strip()
        for section in ("mon", "global")
        for name, value in settings.get(section, {}).items()
        if re.sub("[ -]", "_", name) == wanted
    ]
    return values[0] if values else ""


def _domain_of(rule: CrushRule) -> str | None:
    """None: it is not of the form that Ceph gives the default rule."""
    match rule.steps:
        case [{"op": "take"}, {"op": "choose_firstn" | "chooseleaf_firstn", "num": 0} as how, _]:
            return str(how["type"])
    return None


def _why_too_few_hosts(snapshot: ClusterSnapshot, rule: CrushRule) -> str:
    """Return the risk of a rule that needs a host for each replica; empty if there is none."""
    hosts, pools = (
        len(_hosts_with_osds(snapshot)),
        snapshot.osd_map.pools if snapshot.osd_map else (),
    )
    short = [pool.name for pool in pools if pool.rule_id == rule.rule_id and pool.size > hosts]
    if not short:
        return ""
    return (
        f"All replicas of an object may still be on one host. With {describe(HOST)}, the PGs of"
        f" {listed(short, 5)} could never be clean on {hosts} hosts. Add a host, lower the size of"
        f" these pools, or change the failure domain of {RULE} yourself and accept {NEVER_CLEAN}"
    )


def _osds_are_coming(snapshot: ClusterSnapshot) -> bool:
    """Wait for them, or the second host's first OSD would get a replica of everything."""
    return any(
        isinstance(it, Step) and it.key not in snapshot.failures for it in osds.steps(snapshot)
    )


def _hosts_with_osds(snapshot: ClusterSnapshot) -> set[str]:
    """Those that the rule can choose from."""
    rule = snapshot.osd_map.rule_by_name.get(RULE) if snapshot.osd_map else None
    if rule is None or snapshot.osd_map is None:
        return set()
    crush, usable = snapshot.osd_map.crush, snapshot.osd_map.osds_by_rule[rule.rule_id]
    return {
        bucket.name
        for bucket in crush.nodes
        if any(item.id in usable and item.weight for item in bucket.items)
    }


def _edit(snapshot: ClusterSnapshot, crush: Crush, rule: CrushRule, domain: str) -> Step:
    take, _, emit = rule.steps
    op = "choose_firstn" if domain == OSD else "chooseleaf_firstn"
    edited = parse([StepInput(**take), StepInput(op, num=0, type=domain), StepInput(**emit)], crush)
    plan = Plan(
        kind="osd_map",
        headline=f"Placing {describe(domain)} in {snapshot.name}",
        commands=[("calamari crush edit", {"rule": {"id": rule.rule_id, "steps": edited}})],
        expect=[CrushRuleIs(id=rule.rule_id, steps=edited)],
        about=["crush_rule", str(rule.rule_id)],
    )
    return by_monitors(plan, key=KEY, about="osd")
