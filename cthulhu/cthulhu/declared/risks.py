"""The risks of a spec's steps, from the checks that the API has for the same changes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from typing import TypeVar

from calamari_api.resources.cluster_spec import PlannedRow
from calamari_api.resources.orchestrator import StartUpgrade
from calamari_api.risks import CANNOT_CHECK, Override, Risk
from calamari_client.risks import advised

from ..errors import CalamariError, listed
from ..orchestrator import acceptances
from ..orchestrator.actions import outcome, upgrades
from ..orchestrator.engine import Engine
from ..orchestrator.pending_changes import pending_changes
from ..orchestrator.snapshot import ClusterSnapshot
from ..orchestrator.steps import bootstrap
from ..orchestrator.steps.host_removal import of_keyring
from ..orchestrator.steps.step import UPGRADE

T = TypeVar("T")
MAX_NAMED = 10
NOT_CHECKED = "Not checked yet, and may wait for a risk later"


def distinct(risks: Iterable[Risk]) -> list[Risk]:
    return list({(risk.detail, *risk.accept): risk for risk in risks}.values())


def entries_for(risks: Iterable[Risk]) -> list[str]:
    """Return the entries of `accept_risks` that accept exactly these risks."""
    return sorted({entry for risk in risks for entry in risk.accept})


def unseen(risks: Iterable[Risk], shown: Iterable[Risk]) -> list[Risk]:
    """Return the risks that go beyond those which a plan has shown."""
    return Override(accepted=tuple(entries_for(shown))).remaining(risks)


def with_raised_risks(check: Callable[[list[str]], T]) -> tuple[T, list[Risk]]:
    """Repeat a check, which gets `accept_risks` and changes nothing, until it has raised all of its
    risks. Return them with its result. Raises its other errors."""
    raised: list[Risk] = []
    while True:
        accepted = entries_for(raised)
        try:
            return check(accepted), raised
        except CalamariError as error:
            if set(accepted).issuperset(entries_for(error.risks)):
                raise
            raised += error.risks


def added_risks(before: ClusterSnapshot, steps: Sequence[PlannedRow]) -> list[Risk]:
    """Return the risks of steps on hosts, apart from those that the cluster takes anyway."""
    if not any(step.risks for step in steps):
        return []
    taken = {(code, step.headline) for step in pending_changes(before) for code in step.risks}
    alike: dict[tuple[str, str], list[PlannedRow]] = defaultdict(list)
    for step in steps:
        for code in (code for code in step.risks if (code, step.headline) not in taken):
            alike[code, step.effect].append(step)
    return [
        Risk.of(
            code,
            f"{listed([step.headline for step in group], MAX_NAMED)}. {effect}",
            map(_subject, group),
        )
        for (code, effect), group in alike.items()
    ]


def _subject(step: PlannedRow) -> str:
    if step.disks:
        return f"{step.host}:{next(iter(step.disks))}"
    return " on ".join(filter(None, (step.service, step.host))) or "the default rule"


@dataclass(frozen=True)
class Judgement:
    """What the orchestrator's own checks find in a draft. They may query the cluster."""

    risks: Sequence[Risk] = ()
    later: Mapping[str, Sequence[Risk]] = field(default_factory=dict)
    """Those that the reconciler's steps need accepted, by their subject in `acceptances`."""

    @property
    def notes(self) -> list[str]:
        """Return what the plan would otherwise show as safe, only because the cluster is silent."""
        unknown = {
            name: it
            for name, found in self.later.items()
            for it in found
            if it.code == CANNOT_CHECK
        }
        return [f"{NOT_CHECKED}: {name} ({risk.detail})" for name, risk in unknown.items()]


def judged(
    engine: Engine, snapshot: ClusterSnapshot, target: ClusterSnapshot, dropped_hosts: Set[str]
) -> Judgement:
    """`target` is the snapshot with the draft applied. Raises as `upgrades.checked`."""
    if bootstrap.is_due(target):
        return Judgement(outcome.of_options(engine, snapshot, target))
    risks, later = outcome.risks_of(engine, target, [applied.name for applied in target.services])
    if upgrade := target.cluster.upgrade:
        later[UPGRADE] = upgrades.risks_of_restarts(engine, target, upgrade)
    if upgrade and upgrade != snapshot.cluster.upgrade:

        def check(accepted: list[str]) -> None:
            given = StartUpgrade(upgrade["version"], accept_risks=accepted)
            upgrades.checked(engine, target, given, "ceph_version")

        risks += with_raised_risks(check)[1] + outcome.certain(later[UPGRADE])
    staying = {name: host for name, host in target.hosts.items() if name not in dropped_hosts}
    for name in sorted(dropped_hosts & target.hosts.keys()):
        of_host = of_keyring(replace(target, hosts=staying), target.hosts[name])
        later[acceptances.of_host(name)] = of_host
        risks += of_host
    return Judgement(risks, later)


def why_waiting(risks: Sequence[Risk]) -> str:
    """Return why a step of Calamari's own waits, and how a person can let it go on."""
    details = ". ".join(risk.detail.removesuffix(".") for risk in risks)
    codes = ", ".join(advised((risk.code, risk.accept) for risk in risks))
    return (
        f"Calamari does not take this step by itself. {details}. Change the spec, or apply it again"
        f" and accept these risks: {codes}"
    )
