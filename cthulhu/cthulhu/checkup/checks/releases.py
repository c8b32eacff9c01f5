"""The versions of Ceph that run."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...cluster import advisories
from ...cluster.maps import MonMap
from ...cluster.osd_map import OsdMap
from ...cluster.releases import name_of, numbers, version_in
from ..check import DOCS, ERROR, INFO, WARNING, Found, Unknown, check
from ..facts import NO_WORK, Managers, Options, Today, Versions, WorkUnderWay

RELEASES = f"{DOCS}releases/"
UNRECORDED = "17.2.5"
"""The newest version that can have created an OSD without recording that."""


def _upgrade(versions: Versions, today: Today) -> str:
    """One remedy for all risks of these versions."""
    oldest, newest = numbers(versions.running[0]), numbers(versions.running[-1])
    way = advisories.way_to_maintained(oldest[0], newest[0], today.date)
    if not way:
        return "Upgrade to a maintained release, by at most two releases at a time."
    *between, goal = (max(version, versions.running[-1], key=numbers) for version in way)
    if between:
        return f"Upgrade to {', to '.join(between)}, and then to {goal} or later."
    return f"Upgrade to {goal} or later."


def _advisories(versions: Versions, today: Today, kind: str) -> Iterator[Found]:
    seen = set()
    for version in versions.running:
        for advisory in advisories.against(version, versions.by_type):
            if advisory.kind != kind or advisory.id in seen:
                continue
            seen.add(advisory.id)
            named = f", and has {advisory.id}" if kind == "cve" else ""
            advice = [advisory.advice]
            if kind != "cve":  # this cannot wait for the upgrade to another release
                advice.insert(0, f"It is repaired from {advisory.repaired_in(version)} on.")
            yield Found(
                f"Ceph {version} runs{named}. {advisory.summary}",
                " ".join(filter(None, advice)),
                advisory.id,
                source=advisory.source,
                remedy=_upgrade(versions, today),
            )


@check(ERROR, "This version can lose data", "A known bug can damage OSDs or objects.", RELEASES)
def release_loses_data(versions: Versions, today: Today) -> Iterator[Found]:
    return _advisories(versions, today, "data_loss")


@check(WARNING, "Ceph has withdrawn this version", "It was never meant to be used.", RELEASES)
def release_withdrawn(versions: Versions, today: Today) -> Iterator[Found]:
    return _advisories(versions, today, "withdrawn")


@check(
    WARNING,
    "This version has a known vulnerability",
    "Somebody with little access can gain more, unless your distribution has repaired it.",
    f"{DOCS}security/cves/",
)
def release_is_vulnerable(versions: Versions, today: Today) -> Iterator[Found]:
    return _advisories(versions, today, "cve")


@check(
    WARNING,
    "This release has reached its end of life",
    "Ceph no longer repairs its bugs and vulnerabilities.",
    RELEASES,
)
def release_end_of_life(versions: Versions, today: Today) -> Iterator[Found]:
    for release in sorted({numbers(it)[0] for it in versions.running}):
        if sentence := advisories.end_of_life(release, today.date):
            yield Found(sentence, "", str(release), remedy=_upgrade(versions, today))


@check(
    WARNING,
    "Ceph's own check can allow a stop that blocks I/O",
    "These steps rely on `ceph osd ok-to-stop`, and can leave PGs inactive: cephadm's `upgrade`, "
    "`host ok-to-stop`, `host maintenance enter`, `daemon stop` and `daemon restart`; Rook's "
    "updates of OSDs; and Proxmox VE's stops and rolling restarts of OSDs.",
    RELEASES,
)
def release_allows_unsafe_stops(
    versions: Versions, _managers: Managers
) -> Iterator[Found | Unknown]:
    """Find managers with a faulty `osd ok-to-stop`, including standbys.

    Requiring `Managers` leaves the check out for a saved report, which has no managers."""
    manager_versions = versions.by_type.get("mgr")
    if not manager_versions:
        yield Unknown("No manager has reported its version")
        return
    fault = advisories.known().faulty_ok_to_stop
    affected = [version for version in manager_versions if fault.affects(version)]
    if not affected:
        return
    oldest = min(affected, key=numbers)
    evidence = (
        f"A manager runs Ceph {oldest}. In {fault.first} to {fault.last_verified}, "
        "`ceph osd ok-to-stop` overlooks a PG unless the PG's last OSD is among those to stop"
    )
    if numbers(oldest) > numbers(fault.last_verified):
        evidence += f". The fault is not verified for {oldest}, but Calamari knows of no repair"
    yield Found(
        evidence,
        "Ask `calamari osd ok-to-stop` before you stop OSDs, and reserve a host with "
        "`calamari host with` before you take it down. Under cephadm, upgrade with "
        "`calamari upgrade start`, which takes one host at a time. Under Rook, set "
        "`storage.osdMaxUpdatesInParallel` to 1 and `upgradeOSDRequiresHealthyPGs` to true.",
        source=fault.source,
    )


@check(
    INFO,
    "An earlier version may have exposed a secret",
    "The upgrade has closed the vulnerability, but the secret is valid until you replace it.",
    f"{DOCS}security/cves/",
    Scope.CONFIG,
)
def exposed_secret(
    versions: Versions, osd_map: OsdMap, options: Options
) -> Iterator[Found | Unknown]:
    """The versions that created the OSDs show what the cluster has run."""
    created = {osd.ceph_version_when_created for osd in osd_map.osd_metadata}
    earlier = {version_in(text) or UNRECORDED for text in created if text is not None}
    secrets = {}
    for setting in options.settings:
        if setting.name.startswith("mgr/cephadm/"):
            secrets["CVE-2026-50152"] = "cephadm's SSH key"
        elif (setting.name, setting.value) == ("rgw_s3_auth_use_sts", "true"):
            secrets["CVE-2026-39944"] = "rgw_sts_key"
    if secrets and not earlier:
        yield Unknown("No OSD has reported the version that created it")
    for advisory in advisories.known().advisories:
        was_affected = advisory.id in secrets and any(map(advisory.repaired_in, earlier))
        if was_affected and not any(map(advisory.repaired_in, versions.running)):
            yield Found(
                f"This cluster has run a version with {advisory.id}",
                f"Replace {secrets[advisory.id]} unless it is newer than the upgrade, and then "
                "accept this finding. Calamari cannot see its age.",
                advisory.id,
                source=advisory.source,
            )


@check(
    WARNING,
    "Daemons run different versions",
    "Ceph tests a mixture of versions only for the duration of an upgrade.",
    f"{DOCS}rados/operations/health-checks/#daemon-old-version",
)
def mixed_versions(versions: Versions, work: WorkUnderWay | None) -> Iterator[Found]:
    def daemons(version: str) -> str:
        counts = ((kind, it.get(version)) for kind, it in versions.by_type.items())
        return ", ".join(f"{count} {kind}" for kind, count in counts if count)

    if len(versions.running) > 1 and not (work or NO_WORK).is_upgrading:
        yield Found(
            "These run: " + "; ".join(f"{it} ({daemons(it)})" for it in versions.running),
            "Finish the upgrade, and restart the daemons that still run the older version.",
        )


@check(
    WARNING,
    "An upgrade was not finished",
    "The features of the new release stay off, and OSDs may be unable to join after the next "
    "upgrade.",
    RELEASES,
)
def unfinished_upgrade(
    versions: Versions, osd_map: OsdMap, mon_map: MonMap, work: WorkUnderWay | None
) -> Iterator[Found]:
    if work and work.is_upgrading:
        return
    oldest = min((numbers(it)[0] for it in versions.by_type.get("osd", ())), default=0)
    if (name := name_of(oldest)) and osd_map.require_osd_release and not osd_map.is_at_least(name):
        yield Found(
            f"All OSDs run Ceph {oldest}, and require_osd_release is {osd_map.require_osd_release}",
            f"Run `ceph osd require-osd-release {name}`. Older OSDs cannot join afterwards.",
            "require_osd_release",
        )
    without = [it.name for it in mon_map.mons if "v2:" not in it.addresses]
    if without and (mon_map.min_mon_release or 0) >= 14:
        yield Found(
            f"These monitors have no address for msgr2: {', '.join(without)}",
            "Run `ceph mon enable-msgr2`.",
            "msgr2",
            source=f"{DOCS}rados/operations/health-checks/#mon-msgr2-not-enabled",
        )
