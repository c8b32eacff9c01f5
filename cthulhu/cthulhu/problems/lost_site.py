"""What the recovery plans of a cluster offer while it is out of contact."""

from __future__ import annotations

from ..recovery.keeper import RecoveryKeeper
from ..recovery.plan import RecoveryPlan


def plan_advice(recovery: RecoveryKeeper, fsid: str) -> dict[str, str]:
    """Return a sentence for each plan of a lost cluster, by the plan's name."""
    return {loop.plan.name: _advice(loop.plan, fsid) for loop in recovery.of_cluster(fsid)}


def _advice(plan: RecoveryPlan, lost: str) -> str:
    other = plan.cluster_names[plan.other(lost)]
    if plan.active != lost:
        return f"The active site of the recovery plan {plan.name} is {other}, not this one"
    return (
        f"If the site is lost, see in the recovery plan {plan.name} whether {other} can take over"
    )
