"""Plans for creating, changing and deleting pools."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_api.common import Deletion
from calamari_api.resources import pool as api

from ...cluster.confirmation import ConfirmationRequired, require_confirmed
from ...cluster.dependents import risks_to
from ...cluster.pool_attributes import current
from ...errors import InUse
from ...requests.expectations import Expectation
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from ...requests.pool_expectations import PoolExists, PoolGone, PoolIs
from ...risk_check import require_accepted
from .commands import changes_for_new, changes_of, commands_for
from .deletion import check_deletion, contents_of, deletion_of, dependents_of
from .sizes import rule_of
from .validation import check_change, check_new
from .warnings import pool_warnings


class PoolRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, body: api.PoolCreate) -> Plan | None:
        check_new(self.view, body)
        name = body.name
        arguments: dict[str, Any] = {"pool": name, "pg_num": body.pg_num, "pool_type": body.type}
        if body.size:
            # The size is set at creation, because the rule may not allow the default size.
            arguments["size"] = body.size
        if body.size == 1:
            arguments["yes_i_really_mean_it"] = True
        if body.erasure_code_profile:
            arguments["erasure_code_profile"] = body.erasure_code_profile
        if rule := rule_of(self.view.osd_map, body, None):
            arguments["rule"] = rule.rule_name
        commands: list[Command] = [("osd pool create", arguments)]
        changes = changes_for_new(self.view, body)
        commands += commands_for(self.view, name, changes, {})
        expect: list[Expectation] = [PoolExists(name)]
        if changes:
            expect.append(PoolIs(values=changes, name=name))
        return Plan(
            kind="pool_create",
            headline=f"Creating pool '{name}'",
            commands=commands,
            expect=expect,
            note={"pg_num": body.pg_num},
            warnings=pool_warnings(self.view, body, None),
        )

    def update(self, pool_id: int, body: api.PoolUpdate) -> Plan | None:
        pool = self.view.osd_map.pool_by_id[pool_id]
        check_change(self.view, body, pool)
        changes = changes_of(self.view, body, pool)
        if not changes:
            return None
        commands = commands_for(self.view, pool.name, changes, current(pool))
        # pgp_num follows a new pg_num automatically.
        follows = {"pgp_num"} if "pg_num" in changes else set()
        values = {name: value for name, value in changes.items() if name not in follows}
        expect: list[Expectation] = [PoolIs(values=values, id=pool_id)]
        warnings = pool_warnings(self.view, msgspec.convert(changes, api.PoolUpdate), pool)
        if "pg_num" in changes:
            grows = changes["pg_num"] > pool.pg_num_goal
            verb, kind = ("Growing", "pg_create") if grows else ("Shrinking", "pg_merge")
            headline = f"{verb} pool '{pool.name}' to {changes['pg_num']} PGs"
        else:
            listed = ", ".join(f"{name}={_listed(value)}" for name, value in changes.items())
            kind, headline = "osd_map", f"Modifying pool '{pool.name}' ({listed})"
        return Plan(
            kind=kind, headline=headline, commands=commands, expect=expect, warnings=warnings
        )

    def delete(self, pool_id: int) -> Plan | None:
        plan, contents, unknown = self._deletion(pool_id)
        if contents.confirm:
            why = f"is not known to be empty: {unknown}" if unknown else "has objects"
            raise ConfirmationRequired(
                f"The pool {why}. To delete it with all data, use its command remove, and confirm "
                f"with: {contents.confirm}",
                field="confirm",
            )
        return plan

    def remove(self, pool_id: int, body: api.PoolRemove) -> Plan | None:
        plan, contents, _ = self._deletion(pool_id)
        # A person is to read the risks before typing the confirmation
        require_accepted(body.override, plan.risks, InUse)
        require_confirmed(contents, body.confirm)
        return plan

    def _deletion(self, pool_id: int) -> tuple[Plan, Deletion, str]:
        pool = self.view.osd_map.pool_by_id[pool_id]
        check_deletion(self.view, pool)
        users = dependents_of(self.view, pool)
        plan = Plan(
            kind="osd_map",
            headline=f"Deleting pool '{pool.name}'",
            commands=[deletion_of(pool)],
            expect=[PoolGone(pool_id)],
            risks=risks_to(users, str(pool.id), f"Pool {pool.name}"),
        )
        return plan, *contents_of(self.view, pool, users)


def _listed(value: Any) -> str:
    return "+".join(value) if isinstance(value, list) else str(value)
