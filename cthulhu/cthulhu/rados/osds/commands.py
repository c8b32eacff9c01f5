"""Plans for an OSD's commands. Scrubs need it to be up; lost, destroy and purge need it down."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from calamari_api.resources import osd as api

from ...cluster.crush_moves import bucket_named, placing, staying
from ...cluster.osd_map import Osd
from ...requests.crush_expectations import OsdInBucket
from ...requests.factory import RequestFactory
from ...requests.osd_expectations import OsdDestroyed, OsdGone, OsdLost
from ...requests.plan import Command, Plan
from ...requests.query_expectations import OptionIs
from .changes import plan_change
from .safety import risk_of_destroying

SCRUBS = ("scrub", "deep_scrub", "repair")
MORE = tuple(name for name in api.RESOURCE.commands if name not in SCRUBS)
"""The commands that the original did not have."""


def valid_scrubs(osd: Osd) -> tuple[str, ...]:
    return SCRUBS if osd.up else ()


def valid_more(osd: Osd) -> tuple[str, ...]:
    if osd.up:
        return ("move",)
    return ("purge", "move") if osd.destroyed else MORE


class OsdRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def update(self, osd_id: int, body: api.OsdUpdate) -> Plan | None:
        return plan_change(self.view, self._osd(osd_id), body)

    def valid_commands(self, osd_ids: Iterable[int]) -> dict[int, list[str]]:
        return {osd.id: [*valid_scrubs(osd), *valid_more(osd)] for osd in map(self._osd, osd_ids)}

    def why_not_valid(self, osd_id: int, command: str) -> str | None:
        if command not in MORE:
            return None
        if self._osd(osd_id).up:
            return f"osd.{osd_id} is up. If it is the right OSD, stop it first"
        return f"osd.{osd_id} is destroyed already"

    def scrub(self, osd_id: int) -> Plan:
        return self._initiate(osd_id, "scrub")

    def deep_scrub(self, osd_id: int) -> Plan:
        return self._initiate(osd_id, "deep-scrub")

    def repair(self, osd_id: int) -> Plan:
        return self._initiate(osd_id, "repair")

    def lost(self, osd_id: int, body: api.OsdLost) -> Plan:
        return Plan(
            kind="osd_map",
            headline=f"Declaring {self._name(osd_id)} lost",
            commands=[("osd lost", {"id": osd_id, "yes_i_really_mean_it": True})],
            expect=[OsdLost(id=osd_id, after=self._osd(osd_id).lost_at)],
        )

    def destroy(self, osd_id: int, body: api.OsdEnd) -> Plan:
        return self._remove(self._osd(osd_id), "destroy")

    def purge(self, osd_id: int, body: api.OsdEnd) -> Plan:
        return self._remove(self._osd(osd_id), "purge")

    def move(self, osd_id: int, body: api.OsdMove) -> Plan | None:
        """Leaves the bucket's other items alone."""
        crush = self.view.osd_map.crush
        bucket = bucket_named(crush, body.to)
        command = placing(crush, osd_id, None, f"{bucket.type_name}={bucket.name}", bucket)
        if command is None:
            return None
        [(prefix, where)] = staying(self.view.osd_map, [osd_id], crush.location(bucket.id))
        return Plan(
            kind="osd_map",
            headline=f"Moving {self._name(osd_id)} to {bucket.type_name} {bucket.name}",
            commands=[command, (prefix, where)],
            expect=[OsdInBucket(osd=osd_id, bucket=bucket.id)],
            asks=[OptionIs(where["who"], where["name"], where.get("value"))],
        )

    def _initiate(self, osd_id: int, verb: str) -> Plan:
        headline = f"Initiating {verb.replace('-', ' ')} on {self._name(osd_id)}"
        command: Command = (f"osd {verb}", {"who": str(osd_id)})
        return Plan(kind="rados", headline=headline, commands=[command])

    def _remove(self, osd: Osd, command: str) -> Plan:
        """The mgr runs destroy and purge, and checks again that they are safe.

        It treats `yes_i_really_mean_it` as `force`, so that is never sent.
        """
        risk = risk_of_destroying(self.view, osd.id)
        plan = plan_removal(osd, self._name(osd.id), command, force=risk is not None)
        plan.risks = [risk] if risk else []
        return plan

    def _osd(self, osd_id: int) -> Osd:
        return self.view.osd_map.osd_by_id[osd_id]

    def _name(self, osd_id: int) -> str:
        return f"{self.view.name}-osd.{osd_id}"


def plan_removal(osd: Osd, name: str, command: str, force: bool) -> Plan:
    """`destroy` or `purge` of an OSD that is down."""
    command_arguments: dict[str, Any] = {"id": osd.id, "__target__": ["mgr"]}
    if force:
        command_arguments["force"] = True
    verb = "Destroying" if command == "destroy" else "Purging"
    expectation = (
        OsdDestroyed(id=osd.id) if command == "destroy" else OsdGone(id=osd.id, uuid=osd.uuid)
    )
    commands: list[Command] = [(f"osd {command}", command_arguments)]
    if command == "purge":
        # The next OSD with this id must not inherit the CRUSH location.
        commands.append(("config rm", {"who": f"osd.{osd.id}", "name": "crush_location"}))
    return Plan(
        kind="osd_map",
        headline=f"{verb} {name}" + (" by force" if force else ""),
        commands=commands,
        expect=[expectation],
        # On a retry the id may already belong to a new OSD.
        repeatable=False,
    )
