"""The requests that prepare a pool in both clusters. Each can be repeated."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from errno import EEXIST

from calamari_agent.protocol import rbd_peering
from calamari_agent.protocol.rbd import DELETE_DELAY, place_args

from ..cluster import agent_commands
from ..errors import ClusterUnavailable
from ..rados.configuration.database import stored_options
from ..rados.configuration.options import text_of
from ..requests.plan import Command, Plan
from ..storage.rbd.kinds import ImageChange
from ..storage.rbd.mirror_deletions import ADVISED_DELAY_SECONDS, is_delayed
from ..storage.rbd.mirror_sites import Site
from ..storage.rbd.targets import pool_command
from .pools import Half, read_identity

EXPORT_TIMEOUT_SECONDS = 70.0
SNAPSHOTS_PER_TARGET_AGE = 3
"""A copy then stays within the target age, even if one snapshot is late and copying takes as long."""

Step = tuple[Site, Plan]


def interval_for(target_age: int) -> int:
    """Return the seconds between two mirror snapshots. Ceph schedules them in whole minutes."""
    return 60 * max(1, target_age // SNAPSHOTS_PER_TARGET_AGE // 60)


def schedule_words(pool: str, namespace: str, target_age: int) -> list[str]:
    """Return the command line that gives one namespace a schedule which meets the target age."""
    minutes = interval_for(target_age) // 60
    place = "--pool", pool, "--namespace", namespace
    return ["rbd", "mirror", "snapshot", "schedule", "add", *place, f"{minutes}m"]


def schedule_command(site: Site, pool_id: int, namespace: str, target_age: int) -> Command:
    pool = site.pools[pool_id]
    return rbd_peering.SCHEDULE, {
        "pool": pool,
        "pool_id": pool_id,
        "namespace": namespace,
        "interval": interval_for(target_age),
        "__words__": schedule_words(pool, namespace, target_age),
    }


def next_steps(halves: Sequence[Half]) -> list[Step]:
    """Return the requests of the first stage that is incomplete in any of these pools.

    Raises MissingCap, and as `view.ask`.
    """
    for stage in (_enable, _create_peer_user, _peer, _schedule, _delay_deletions):
        if steps := [step for half in halves for step in stage(half)]:
            return steps
    return []


def _step(half: Half, headline: str, commands: list[Command]) -> Step:
    plan = Plan(
        kind=ImageChange.name,
        headline=f"{headline} in {half.site.name}",
        commands=commands,
        about=["rbd_namespace", half.pool],
    )
    return half.site, plan


def _command(prefix: str, half: Half, words: Sequence[str], **arguments: object) -> Command:
    return prefix, {"pool": half.pool, **arguments, "__words__": [*words]}


def _enable(half: Half) -> Iterator[Step]:
    commands = []
    for namespace in half.missing_namespaces:
        words = ["namespace", "create", *place_args(half.pool, namespace)]
        commands.append(pool_command(words, [EEXIST]))
    for namespace in half.disabled_namespaces:
        words = ["rbd", "mirror", "pool", "enable", half.spec(namespace), "image"]
        commands.append(_command(rbd_peering.ENABLE, half, words, namespace=namespace))
    if commands:
        yield _step(half, f"Enabling the mirroring of the pool {half.pool}", commands)


def _delay_deletions(half: Half) -> Iterator[Step]:
    """Keep the copy of a deleted image in the trash for a day, unless somebody has chosen a delay."""
    if half.peering.delete_delay != "":
        return
    options = stored_options(half.site.view)
    if is_delayed({it.section: text_of(it.value) for it in options if it.name == DELETE_DELAY}):
        return
    words = ["config", "pool", "set", "--", half.pool, DELETE_DELAY, str(ADVISED_DELAY_SECONDS)]
    yield _step(
        half, f"Keeping deleted copies of the pool {half.pool} for a day", [pool_command(words)]
    )


def _create_peer_user(half: Half) -> Iterator[Step]:
    if not half.other.can_receive and not read_identity(half.site).has_user:
        words = ["rbd", "mirror", "pool", "peer", "bootstrap", "create", half.pool]
        command = _command(rbd_peering.CREATE_USER, half, words)
        yield _step(half, "Creating the cephx user for mirroring peers", [command])


def _peer(half: Half) -> Iterator[Step]:
    if half.is_two_way:
        return
    other = half.other.site
    own = read_identity(half.site)
    # These are the other cluster, or the pool would not be set up
    names = [peer.name for peer in half.peering.peers]
    if half.can_receive:
        words = ["rbd", "mirror", "pool", "peer", "set", half.pool, names[0], "direction", "rx-tx"]
        command = _command(rbd_peering.BOTH_WAYS, half, words, names=names)
    else:
        names += [read_identity(other).name, other.fsid]
        sealed = agent_commands.ask(
            other.view,
            rbd_peering.EXPORT,
            EXPORT_TIMEOUT_SECONDS,
            pool=half.pool,
            public_key=own.public_key,
        )
        words = ["rbd", "mirror", "pool", "peer", "bootstrap", "import", half.pool, "-"]
        command = _command(rbd_peering.IMPORT, half, words, names=names, sealed=sealed)
    yield _step(half, f"Peering the pool {half.pool} with {other.name}", [command])


def _schedule(half: Half) -> Iterator[Step]:
    if half.peering.intervals is None:
        raise ClusterUnavailable(
            f"The manager of {half.site.name} does not list its mirror snapshot schedules"
        )
    commands = [
        schedule_command(half.site, half.pool_id, namespace, half.reading.plan.target_age)
        for namespace in half.unscheduled_namespaces
    ]
    if commands:
        yield _step(half, f"Scheduling mirror snapshots of the pool {half.pool}", commands)
