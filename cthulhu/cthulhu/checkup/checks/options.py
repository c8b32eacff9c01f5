"""Configuration options."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...cluster.advisories import MULTISITE_OPTION
from ...cluster.osd_map import OsdMap
from ...errors import listed
from ...rados.configuration.harmful import harm_of
from ...rados.configuration.options import MCLOCK_LIMITS, MCLOCK_OVERRIDE, option_id
from .. import messenger
from ..check import DOCS, ERROR, INFO, WARNING, Fix, Found, Unknown, check
from ..facts import Options, Setting

SLEEPS = re.compile(r"osd_scrub_sleep|osd_(recovery|delete|snap_trim)_sleep(_hdd|_ssd|_hybrid)?")
GIB = 2**30


def _found(it: Setting, evidence: str, severity: str = "") -> Found:
    identifier = option_id(it.who, "", it.name)
    if it.is_local:
        advice = "Remove it from ceph.conf or the daemon's arguments, and restart the daemon."
        return Found(f"{evidence}. {it.who} has it locally", advice, identifier, None, severity)
    fix = Fix("Restore the default", "DELETE", f"config_option/{identifier}", None)
    advice = f"Restore the default: `ceph config rm {it.who} {it.name}`."
    return Found(evidence, advice, identifier, fix, severity)


def _said(it: Setting) -> str:
    return f"{it.name} is {it.value} for {it.who}"


@check(
    WARNING,
    "Debug logging is on",
    "Daemons get slower, and their logs can fill the disk. A monitor stops when its disk is full.",
    f"{DOCS}rados/troubleshooting/log-and-debug/#ceph-subsystems",
    Scope.CONFIG,
    guards=False,
)
def debug_logging(options: Options) -> Iterator[Found]:
    for it in options.settings:
        level = re.match(r"\d+", it.value) if it.name.startswith("debug_") else None
        # From level 1 on, the messenger logs every message
        if level and it.is_known and int(level[0]) >= (1 if it.name == "debug_ms" else 10):
            yield _found(it, _said(it))


@check(
    ERROR,
    "An option has a harmful value",
    "The cluster can lose or expose data, lock clients out, or become slow, while its health is OK.",
    f"{DOCS}rados/configuration/",
    Scope.CONFIG,
)
def harmful_option(options: Options, osd_map: OsdMap | None) -> Iterator[Found]:
    for it in options.settings:
        if it.is_known and (harm := harm_of(it.name, it.value)):
            yield _found(it, f"{_said(it)}, so {harm.effect}", ERROR if harm.is_grave else WARNING)
    for of_clients, of_daemons in messenger.modes_that_differ(options):
        both = f"{_said(of_clients)}, and {_said(of_daemons)}"
        yield _found(of_clients, f"{both}, so clients cannot connect")
    for it, osds in messenger.osds_outside_networks(options, osd_map) if osd_map else ():
        outside = f"which has none of the addresses of {listed([f'osd.{n}' for n in osds], 3)}"
        yield _found(it, f"{_said(it)}, {outside}. An OSD without an address there cannot start")


@check(
    INFO,
    "An option has no effect",
    "The cluster does not behave as its configuration suggests.",
    f"{DOCS}rados/configuration/mclock-config-ref/#sleep-options",
    Scope.CONFIG,
)
def ignored_option(options: Options, osd_map: OsdMap) -> Iterator[Found]:
    def everywhere(name: str) -> set[str | None]:
        return {options.of_osd(osd_map, it.id, name) for it in osd_map.osds if it.up}

    is_reset = any(SLEEPS.fullmatch(it.name) or it.name in MCLOCK_LIMITS for it in options.settings)
    has_mclock = is_reset and everywhere("osd_op_queue") == {"mclock_scheduler"}
    resets_limits = has_mclock and everywhere(MCLOCK_OVERRIDE) == {"false"}
    for it in options.settings:
        # The monitors do not know the options of manager modules that are off
        # Multi-site RGW needs its option before the upgrade that brings it
        if not it.is_known and "/" not in it.name and it.name != MULTISITE_OPTION:
            yield _found(it, f"{it.name} is set for {it.who}, and this release has no such option")
        elif has_mclock and SLEEPS.fullmatch(it.name) and float(it.value):
            yield _found(it, f"{_said(it)}, and the mClock scheduler never sleeps")
        elif resets_limits and it.name in MCLOCK_LIMITS:
            yield _found(it, f"{_said(it)}, and mClock resets it without {MCLOCK_OVERRIDE}")


@check(
    WARNING,
    "OSDs may use more memory than their host has",
    "During a recovery, the kernel kills OSDs for lack of memory, which causes more recovery.",
    f"{DOCS}rados/configuration/bluestore-config-ref/#automatic-cache-sizing",
    Scope.CONFIG,
)
def memory_targets(options: Options, osd_map: OsdMap) -> Iterator[Found | Unknown]:
    targets: dict[tuple[str, int], list[int]] = defaultdict(list)
    for it in osd_map.osd_metadata:
        osd = osd_map.osd_by_id.get(it.id)
        if osd and osd.up and it.osd_objectstore == "bluestore" and it.mem_total_kb.isdigit():
            target = options.of_osd(osd_map, it.id, "osd_memory_target") or ""
            if not target.isdigit():
                yield Unknown("The default of osd_memory_target is not known")
                return
            targets[it.hostname, int(it.mem_total_kb) << 10].append(int(target))
    over = [
        f"{host} ({sum(found) / GIB:.0f} GiB for {len(found)} OSDs, of {memory / GIB:.0f} GiB)"
        for (host, memory), found in sorted(targets.items())
        if sum(found) > memory
    ]
    if over:
        yield Found(
            f"osd_memory_target adds up to more than the RAM on {listed(over, 5)}",
            "Lower osd_memory_target there, leaving a fifth of the RAM free, or add memory.",
        )
