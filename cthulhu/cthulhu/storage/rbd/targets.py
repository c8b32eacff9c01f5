"""Target: the image that a request changes, as it is now, and the commands that change it.

`Target.find` asks the cluster, since the cached list may be a minute old. Only snapshot schedules
plan from that list; the agent checks every image again.
"""

from __future__ import annotations

import errno
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from calamari_agent.protocol import rbd as agent
from calamari_agent.protocol.rbd import NEED_PASSPHRASES, place_args
from calamari_agent.protocol.secret_rule import hidden_words
from calamari_api.resources.rbd_image import RbdMirroring
from calamari_api.risks import IN_USE, Override, Risk

from ...cluster.client_io import Service, service_of
from ...cluster.command_output import typed
from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView
from ...errors import CommandRefused, Conflict, InUse, NotFound, listed
from ...requests.plan import Command, Plan
from ...requests.query_expectations import AnswerHas
from ...risk_check import RiskCheck
from ..owner_risks import Unsafe, risks_for
from . import cache
from .kinds import ImageChange, LongImageChange
from .owners import is_mirrored_by_owner, owner_of
from .reports import Image, Snapshot
from .restrictions import OPERATIONS, restrictions_of, why_unaddressable
from .specs import Spec

FULL = frozenset({"full", "full_quota"})


class Watcher(msgspec.Struct):
    address: str
    client: str


def pool_named(view: ClusterView, name: str, field: str | None = None) -> Pool:
    """One that can hold images. Raises NotFound."""
    if (pool := view.osd_map.pool_by_name.get(name)) is None:
        raise NotFound(f"There is no pool {name}", field=field)
    if pool.id not in cache.rbd_pools(view):
        why = "it must be replicated or support omap, and have the application rbd"
        raise NotFound(f"Pool {name} holds no images: {why}", field=field)
    return pool


def require_writable(
    view: ClusterView, pool: Pool, field: str = "pool", *, frees_space: bool = False
) -> None:
    """`rbd` would wait for ever. Raises Conflict."""
    if not frees_space and pool.flags & FULL:
        why = "has reached its quota" if "full_quota" in pool.flags else "is full"
        raise Conflict(f"Pool {pool.name} {why}", field=field)
    states = view.pg_summary.by_pool.get(str(pool.id), {})
    if count := sum(states[each] for each in states if service_of(each) is Service.INACTIVE):
        raise Conflict(f"{count} PGs of pool {pool.name} are inactive", field=field)


def ask(view: ClusterView, command: Command) -> Any:
    """Never the late answer to an earlier call. Raises as `ClusterView.ask`."""
    try:
        return view.asker.ask([command], resume=False)[0]
    except CommandRefused as error:
        error.field = "pool" if error.errno == errno.ETIMEDOUT else None
        raise


def look_up(view: ClusterView, spec: Spec, *, by_id: bool = False) -> Image | None:
    """With `by_id`, the spec's name is the id."""
    pool = pool_named(view, spec.pool)
    return typed(ask(view, (agent.STATE, reference(pool, spec, spec.name * by_id))), Image | None)  # type: ignore[arg-type]


def reference(pool: Pool, spec: Spec, image_id: str = "") -> dict[str, Any]:
    """An image, for the agent."""
    place = {"pool": pool.name, "pool_id": pool.id, "namespace": spec.namespace}
    return {**place, "name": spec.name, "id": image_id}


def pool_command(words: Sequence[str], tolerated: Sequence[int] = ()) -> Command:
    """For `rbd` calls that are about no image."""
    return agent.CHANGE, {"args": words, "tolerated": tolerated, "__words__": ["rbd", *words]}


@dataclass(frozen=True)
class Target:
    view: ClusterView
    pool: Pool
    image: Image

    @classmethod
    def find(
        cls, view: ClusterView, spec: Spec, *, in_trash: bool = False, field: str | None = None
    ) -> Target:
        """Raises NotFound, and as `ClusterView.ask`."""
        pool = pool_named(view, spec.pool, field)
        image = look_up(view, spec, by_id=in_trash)
        if image is None or (image.trash is not None) != in_trash:
            where = " in the trash" if in_trash else ""
            raise NotFound(f"There is no image {Spec(*spec[:3])}{where}", field=field)
        return cls(view, pool, image)

    @property
    def spec(self) -> Spec:
        return Spec(self.pool.name, self.image.namespace, self.image.name)

    @property
    def pool_of_data(self) -> Pool:
        return self.view.osd_map.pool_by_id.get(self.image.data_pool or -1, self.pool)

    @property
    def reference(self) -> dict[str, Any]:
        in_trash = self.image.trash is not None
        return {**reference(self.pool, self.spec, self.image.id), "in_trash": in_trash}

    @property
    def args(self) -> list[str]:
        """The image, for `rbd`. Raises Conflict."""
        image = self.image
        if why := why_unaddressable(image):
            raise Conflict(f"Image {self.spec} is only listed. {why}")
        named = f"--image-id={image.id}" if image.trash else f"--image={image.name}"
        return [*place_args(self.pool.name, image.namespace), named]

    def require(self, operation: str, field: str | None = None) -> None:
        """Raises Conflict if one of its restrictions refuses this; and as `cache.listed`."""
        others = {}
        if self.image.is_clone and operation in NEED_PASSPHRASES:
            others = cache.listed(self.view, in_background=False).inventory.images
        for each in restrictions_of(self.image, self.view.osd_map.pool_by_id, others):
            if operation in each.refuses:
                refusal = f"Image {self.spec} cannot be {OPERATIONS[operation]}"
                raise Conflict(f"{refusal}. {each.reason}", field=field)

    def require_mirrored(self) -> RbdMirroring:
        if self.image.mirroring is None:
            raise Conflict(f"{self.spec} is not mirrored")
        return self.image.mirroring

    def snapshot(self, name: str, field: str | None = None) -> Snapshot:
        """One that users may change. Raises NotFound, Conflict."""
        found = self.image.snapshot(name)
        if found is None:
            raise NotFound(f"Image {self.spec} has no snapshot {name}", field=field)
        if found.kind != "user":
            raise Conflict(f"Ceph itself manages this {found.kind} snapshot", field=field)
        return found

    def watchers(self) -> list[Watcher]:
        _ = self.args
        return typed(ask(self.view, (agent.WATCHERS, self.reference)), list[Watcher])

    def risk_of_use(self) -> Risk | None:
        """Raises as `ClusterView.ask`, since no answer is not "unused"."""
        addresses = [each.address for each in self.watchers()]
        detail = f"Image {self.spec} is in use by {listed(addresses, 5)}"
        return Risk.of(IN_USE, detail, map(self.use_by, addresses)) if addresses else None

    def use_by(self, address: str) -> str:
        """What a risk `in_use` is about."""
        return f"{self.spec} by {address}"

    def judge_use(self, override: Override) -> tuple[list[Risk], Override]:
        """Return the risk `in_use` for the plan, and `unused` for its command.

        The plan is only submitted if that risk is accepted, so the agent tolerates these clients.
        """
        if override.accepts_kind(IN_USE) or not (risk := self.risk_of_use()):
            return [], override
        return [risk], Override(accepted=(*override.accepted, *risk.accept))

    def require_unused(self, check: RiskCheck) -> None:
        """Ends the check, with the image's clients as its last risk."""
        if not check.override.accepts_kind(IN_USE) and (risk := self.risk_of_use()):
            check.add(risk, InUse)
        check.require_accepted()

    def command(
        self,
        verb: str,
        *more: str,
        effect: Any = None,
        present: bool = True,
        snapshot: Snapshot | None = None,
        unused: Override | None = None,
        operation: str | None = None,
    ) -> Command:
        """`rbd <verb> <image> <more>`. It is skipped if the image's row contains `effect` or, with
        `present` False, does not. `unused`: the agent refuses it if a client that this does not
        accept has the image open.
        `operation`: as given to `require`, for the agent to check again."""
        named = [f"--snap={snapshot.name}"] if snapshot else []
        words = [*verb.split(), *self.args, *named, *more]
        arguments: dict[str, Any] = {
            "args": words,
            "image": self.reference,
            "__words__": ["rbd", *hidden_words(words)],  # metadata can hold a secret
        }
        optional = {
            **self._check_of_use(unused),
            "operation": operation,
            "snapshot": snapshot and {"id": snapshot.id, "name": snapshot.name},
        }
        arguments |= {name: value for name, value in optional.items() if value}
        if effect is not None:
            arguments |= {"effect": effect, "present": present}
        return agent.CHANGE, arguments

    def _check_of_use(self, override: Override | None) -> dict[str, Any]:
        if override is None or override.accepts_kind(IN_USE):
            return {}
        own = self.use_by("")
        uses = [each for each in override.objects_of(IN_USE) if each.startswith(own)]
        return {"unused": True, "accepted_clients": [each.removeprefix(own) for each in uses]}

    def plan(
        self,
        headline: str,
        commands: Sequence[Command],
        *,
        unsafe: Iterable[Unsafe],
        risks: Iterable[Risk] = (),
        is_long: bool = False,
        frees_space: bool = False,
        operation: str = "change",
    ) -> Plan:
        """After a crash it is complete if all are `command`s with an effect that the image shows,
        and is repeated otherwise. `unsafe` says what it does that the image's owner has to know of;
        it has no default, so that each operation declares it. Raises Conflict."""
        image = self.image
        if not image.trash:
            self.require(operation)
        require_writable(self.view, self.pool, frees_space=frees_space)
        if data_pool := self.view.osd_map.pool_by_id.get(image.data_pool or -1):
            require_writable(self.view, data_pool, "data_pool", frees_space=frees_space)
        query = agent.STATE, self.reference
        effects = [it for name, it in commands if name == agent.CHANGE and "effect" in it]
        asks = [AnswerHas(query, each["effect"], each["present"]) for each in effects]
        if all(each["effect"] for each in effects):  # it is not removed, so it must be readable
            asks.append(AnswerHas(query, {"error": None}))
        return Plan(
            kind=(LongImageChange if is_long else ImageChange).name,
            headline=headline,
            commands=list(commands),
            asks=[*asks] if len(effects) == len(commands) else [],
            note={"images": [image.id, *([image.parent.id] if image.parent else [])]},
            risks=[*risks, *self.risks_for_owner(unsafe)],
        )

    @property
    def unsafe_for_replication(self) -> list[Unsafe]:
        """For `plan`, if it changes the image's part in mirroring."""
        return [Unsafe.REPLICATION] if is_mirrored_by_owner(self.image) else []

    def risks_for_owner(self, unsafe: Iterable[Unsafe]) -> list[Risk]:
        return risks_for(owner_of(self.image), str(self.spec), unsafe)


class WithoutMirror(Target):
    """rbd-mirror keeps a primary open. If a demotion had to accept that, real clients would
    go unnoticed."""

    @classmethod
    def of(cls, target: Target) -> WithoutMirror:
        return cls(target.view, target.pool, target.image)

    @property
    def reference(self) -> dict[str, Any]:
        return {**super().reference, "without_mirror": True}
