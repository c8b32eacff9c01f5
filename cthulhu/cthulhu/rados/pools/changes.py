"""Plans for creating, changing and deleting pools."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ...cluster.pool_attributes import current
from ...requests.expectations import Expectation
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from ...requests.pool_expectations import PoolExists, PoolGone, PoolIs
from .commands import changes_for_new, changes_of, commands_for
from .deletion import check_deletion, check_dependents, deletion_of
from .validation import check_change, check_new
from .warnings import pool_warnings

COMMANDS = ("remove",)


class PoolRequestFactory(RequestFactory):
    def create(self, attributes: dict[str, Any]) -> Plan | None:
        check_new(self.view, attributes)
        name = attributes["name"]
        kind = attributes.get("type") or "replicated"
        arguments: dict[str, Any] = {
            "pool": name,
            "pg_num": attributes["pg_num"],
            "pool_type": kind,
        }
        if attributes.get("size") is not None:
            # Set at creation: its rule may not allow the default size.
            arguments["size"] = attributes["size"]
        if attributes.get("size") == 1:
            arguments["yes_i_really_mean_it"] = True
        if kind == "erasure" and attributes.get("erasure_code_profile"):
            arguments["erasure_code_profile"] = attributes["erasure_code_profile"]
        rule = self._rule_name(attributes)
        if rule is not None:
            arguments["rule"] = rule
        commands: list[Command] = [("osd pool create", arguments)]
        changes = changes_for_new(self.view, attributes)
        commands += commands_for(self.view, name, changes, {})
        expect: list[Expectation] = [PoolExists(name)]
        if changes:
            expect.append(PoolIs(values=changes, name=name))
        return Plan(
            kind="pool_create",
            headline=f"Creating pool '{name}'",
            commands=commands,
            expect=expect,
            note={"pg_num": attributes["pg_num"]},
            warnings=pool_warnings(self.view, attributes, None),
        )

    def update(self, pool_id: int, attributes: dict[str, Any]) -> Plan | None:
        pool = self.view.osd_map.pool_by_id[pool_id]
        check_change(self.view, attributes, pool)
        changes = changes_of(self.view, attributes, pool)
        if not changes:
            return None
        commands = commands_for(self.view, pool.name, changes, current(pool))
        # pgp_num follows a new pg_num automatically.
        follows = {"pgp_num"} if "pg_num" in changes else set()
        values = {name: value for name, value in changes.items() if name not in follows}
        expect: list[Expectation] = [PoolIs(values=values, id=pool_id)]
        warnings = pool_warnings(self.view, changes, pool)
        if "pg_num" in changes:
            grows = changes["pg_num"] > pool.pg_num_goal
            verb, kind = ("Growing", "pg_create") if grows else ("Shrinking", "pg_merge")
            headline = f"{verb} pool '{pool.name}' to {changes['pg_num']} PGs"
            return Plan(
                kind=kind, headline=headline, commands=commands, expect=expect, warnings=warnings
            )
        listed = ", ".join(f"{name}={_listed(value)}" for name, value in changes.items())
        headline = f"Modifying pool '{pool.name}' ({listed})"
        return Plan(
            kind="osd_map", headline=headline, commands=commands, expect=expect, warnings=warnings
        )

    def delete(self, pool_id: int) -> Plan | None:
        return self.apply(pool_id, "remove", {})

    def valid_commands(self, pool_ids: Iterable[int]) -> dict[int, list[str]]:
        return {pool_id: list(COMMANDS) for pool_id in pool_ids}

    def apply(self, pool_id: int, command: str, arguments: dict[str, Any]) -> Plan | None:
        pool = self.view.osd_map.pool_by_id[pool_id]
        check_deletion(self.view, pool)
        check_dependents(self.view, pool, arguments.get("force") is True)
        return Plan(
            kind="osd_map",
            headline=f"Deleting pool '{pool.name}'",
            commands=[deletion_of(pool)],
            expect=[PoolGone(pool_id)],
        )

    def _rule_name(self, attributes: dict[str, Any]) -> str | None:
        name = attributes.get("crush_rule")
        if name is None and attributes.get("crush_ruleset") is not None:
            name = self.view.osd_map.rule_by_id[attributes["crush_ruleset"]].rule_name
        return name


def _listed(value: Any) -> str:
    return "+".join(value) if isinstance(value, list) else str(value)
