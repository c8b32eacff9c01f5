"""Risks: why a check refuses a change that a caller may still want, and how the caller accepts them.

A code accepts every risk of its kind, which suits scripts. `<code>:<object>` accepts it only as far
as it concerns that object. Dialogs and prompts send the latter, so a risk that they have not shown
still refuses, even if it is of the same kind.
"""

from __future__ import annotations

from collections.abc import Iterable
from difflib import get_close_matches
from typing import Annotated, Any, ClassVar

import msgspec

from calamari_api.inputs import EXACT, Input, InvalidInput
from calamari_api.manual import of_risk

CODES: dict[str, str] = {}
"""Each code with its meaning. Codes are stable, and docs/risks.md explains them."""


def _code(code: str, meaning: str) -> str:
    CODES[code] = meaning
    return code


CANNOT_CHECK = _code("cannot_check", "Calamari cannot check now whether the change is safe.")
IO_BLOCKED = _code("io_blocked", "Clients could no longer read or write.")
DATA_LOST = _code("data_lost", "Data would be deleted or overwritten, and could not be restored.")
REDUNDANCY_LOST = _code(
    "redundancy_lost", "The data would survive fewer failures than it does now."
)
WIDER_ACCESS = _code("wider_access", "Somebody would gain access to data.")
FINDING = _code("finding", "The checkup would report a new error or warning.")

NO_QUORUM = _code("no_quorum", "The monitors would lose their quorum.")
NO_MANAGER = _code("no_manager", "No manager daemon would be left running.")
NO_MDS = _code("no_mds", "No MDS could take over a rank, so a file system would stop.")
NO_GATEWAY = _code(
    "no_gateway", "A gateway service or an ingress service would have no running daemon."
)
PGS_INACTIVE = _code("pgs_inactive", "PGs could fall below `min_size`, and stop serving I/O.")
UPGRADE_RUNNING = _code(
    "upgrade_running",
    "An upgrade of Ceph is in progress, and must restart the daemons in a set order.",
)
NODOWN = _code("nodown", "With the flag `nodown`, clients would wait for OSDs that have stopped.")
OTHER_CLUSTER = _code(
    "other_cluster",
    "Daemons of another cluster would keep running on the host during its maintenance.",
)
CLUSTER_ALIVE = _code(
    "cluster_alive", "The cluster that you want to delete from Calamari is still running."
)
SECOND_CLUSTER = _code(
    "second_cluster", "A new cluster would be created on hosts that already run another one."
)
RISKY_VERSION = _code(
    "risky_version",
    "The chosen version of Ceph has a known bug that the running one does not have.",
)
NOT_SAFE_TO_DESTROY = _code("not_safe_to_destroy", "The OSD may hold data that is still needed.")
UNPACED = _code(
    "unpaced",
    "Calamari cannot move the data gradually, because most of the affected PGs would"
    " backfill at once.",
)
MULTISITE = _code(
    "multisite",
    "Zones of a multi-site RGW realm may reject each other's requests after the upgrade.",
)
NO_MONITORING = _code(
    "no_monitoring", "The last Grafana, Prometheus or Alertmanager daemon would stop."
)
NO_MIRRORING = _code("no_mirroring", "No rbd-mirror daemon would be left.")
CLIENTS_DISCONNECTED = _code("clients_disconnected", "A gateway's clients would be disconnected.")
LAST_ADMIN_HOST = _code("last_admin_host", "No host would be left with the admin keyring.")
NAMED_IN_PLACEMENT = _code(
    "named_in_placement",
    "The host that you want to drain is listed by name in a service's placement.",
)
NOT_ENCRYPTED = _code("not_encrypted", "An encrypted OSD could be replaced by an unencrypted OSD.")
FORMATS_DISKS = _code("formats_disks", "Empty disks would be formatted as OSDs.")
GATEWAY_DOWN = _code(
    "gateway_down", "cephadm refuses to stop a gateway because another gateway is already down."
)
DROPS_SECRET = _code(
    "drops_secret",
    "The new service spec lacks a certificate or secret that the service's current spec has.",
)

IN_USE = _code(
    "in_use", "Clients or other resources still use what you want to change, and would lose access."
)
STALE_READS = _code("stale_reads", "A cache tier in the mode `readonly` may serve outdated data.")
CACHE_NOT_EMPTY = _code(
    "cache_not_empty", "The pool that would become a cache tier may already contain objects."
)
REPLACES_PROFILE = _code(
    "replaces_profile", "An existing erasure-code profile with the same name would be replaced."
)
BLOCKS_SNAPSHOTS = _code(
    "blocks_snapshots", "A pool snapshot would prevent RBD and CephFS snapshots in that pool."
)
STILL_KEPT = _code(
    "still_kept", "The image is in the RBD trash, and its deferment period has not ended."
)
DELETES_COPY = _code("deletes_copy", "The peer cluster would delete its copy of a mirrored image.")
NOT_PRIMARY = _code(
    "not_primary", "This cluster's copy of the image is not primary, and would get no more updates."
)
NO_PRIMARY = _code(
    "no_primary",
    "A resync would delete this cluster's copy of the image, and the other cluster has no"
    " primary image to restore it from.",
)
WRITES_LOST = _code(
    "writes_lost",
    "This cluster's copy of the image may lack the latest writes from the other cluster.",
)
TWO_PRIMARIES = _code(
    "two_primaries", "The image is still primary in the other cluster, and that cluster is running."
)
DISCARDS_NEWEST = _code(
    "discards_newest",
    "Of the image's two mirrored copies, a resync would discard the more recently promoted one.",
)
MIRRORED_CLONE = _code(
    "mirrored_clone", "When Ceph mirrors a cloned image, it corrupts the copy in the other cluster."
)
DAMAGED_COPY = _code(
    "damaged_copy",
    "The mirrored copy differs from the primary image, or would differ after the change.",
)
LEFT_BEHIND = _code(
    "left_behind",
    "Some RBD images have no usable copy in the destination cluster, so they would not be "
    "promoted there.",
)
TARGET_NOT_READY = _code(
    "target_not_ready",
    "The cluster in which the mirrored images would be promoted is full, or cannot serve I/O.",
)

OWNED = _code(
    "owned",
    "Kubernetes, Proxmox or OpenStack uses this image or subvolume, and would not know of the"
    " change.",
)
UNMAPPABLE = _code(
    "unmappable", "After the change, the kernel's RBD client may be unable to map the image."
)
NEVER_CLEAN = _code(
    "never_clean", "A CRUSH rule could not place all replicas, so PGs would never become clean."
)
FEW_MONITORS = _code("few_monitors", "The quorum would not survive the loss of one monitor.")


class Risk(msgspec.Struct, frozen=True):
    """A reason for a refusal that the caller can accept."""

    code: str
    """The kind of risk. In `accept_risks`, it accepts every risk of this kind"""
    detail: str
    """What would happen, or what is not known"""
    accept: list[str]
    """The entries for `accept_risks` that accept this risk only as far as it is described here"""
    manual: str | None = None
    """The path of its section in the manual, below the server's address"""

    @classmethod
    def of(cls, code: str, detail: str, about: Iterable[object]) -> Risk:
        """`about`: the objects that make up the risk, by names that stay the same from one check to
        the next. If a later check finds a further one, the risk has to be accepted again."""
        accept = sorted({f"{code}:{each}" for each in about}) or [code]
        return cls(code, detail, accept, of_risk(code))


class Override(msgspec.Struct, frozen=True):
    """What a caller has accepted. Only work that 2.5.0 has stored has `force`, which accepts all."""

    force: bool = False
    accepted: tuple[str, ...] = ()

    def accepts(self, risk: Risk) -> bool:
        return self.accepts_kind(risk.code) or set(self.accepted).issuperset(risk.accept)

    def accepts_kind(self, code: str) -> bool:
        return self.force or code in self.accepted

    def accepts_for(self, code: str, about: object) -> bool:
        """For a risk that no check finds beforehand, so the caller has to name it unasked."""
        return self.accepts(Risk.of(code, "", [about]))

    def objects_of(self, code: str) -> list[str]:
        """The objects for which this kind of risk is accepted singly."""
        entries = (entry.partition(":") for entry in self.accepted)
        return [about for kind, _, about in entries if kind == code and about]

    def remaining(self, risks: Iterable[Risk]) -> list[Risk]:
        return [risk for risk in risks if not self.accepts(risk)]


NOTHING_ACCEPTED = Override()
AcceptedRisks = list[Annotated[str, EXACT]]


def require_known(accepted: Iterable[str]) -> None:
    """A mistyped code would otherwise look like a refusal without a cause. Raises InvalidInput."""
    for entry in accepted:
        if (code := entry.partition(":")[0]) not in CODES:
            close = get_close_matches(code[:80], CODES, n=1, cutoff=0.75)
            advice = (
                f"Did you mean {close[0]}?"
                if close
                else f"The codes are {', '.join(sorted(CODES))}"
            )
            raise InvalidInput.of("accept_risks", f'There is no risk "{code}". {advice}')


class AcceptsRisks(Input, kw_only=True):
    """The base of the input of every operation that is not declared harmless. A subclass that
    overrides `check` calls this one."""

    # If it has `force`, the codes that this accepts: what `--force` overrides in Ceph's command
    forces: ClassVar[tuple[str, ...]] = ()

    accept_risks: AcceptedRisks = []
    """Proceed despite these risks: codes, or the entries `accept` of a refusal's `risks`. Any other
    risk still refuses"""

    def check(self) -> None:
        super().check()
        require_known(self.accept_risks)

    @property
    def override(self) -> Override:
        return accepted_in(self)

    def given(self) -> dict[str, Any]:
        """Return the values to set. The accepted risks are not among them."""
        found = super().given()
        found.pop("accept_risks", None)
        return found


class RisksOnly(AcceptsRisks):
    """The risks to accept."""


def override_of(arguments: AcceptsRisks | None) -> Override:
    """For a backend whose commands do not all take arguments."""
    return arguments.override if arguments else NOTHING_ACCEPTED


def accepted_in(given: object) -> Override:
    """Return what any input accepts, whether or not it has the base `AcceptsRisks`."""
    forced = getattr(given, "forces", ()) if getattr(given, "force", False) is True else ()
    return Override(accepted=(*getattr(given, "accept_risks", ()), *forced))
