"""The CRUSH map as text, as `crushtool -d` decompiles it."""

from __future__ import annotations

from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources.crush_map import CrushMapText
from calamari_api.risks import Risk
from cthulhu.availability.never_clean import TRIES, risks_of_tries
from cthulhu.cluster import crush_text
from cthulhu.cluster.crush import Crush
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict, Invalid, NotReady
from cthulhu.requests.crush_expectations import CrushTextIs
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import ClusterResource


class CrushMapRequestFactory(RequestFactory):
    """Replaces the whole map. The text is compiled on a minion before the request is accepted."""

    def create(self, body: CrushMapText) -> Plan | None:
        text, prior = body.text, body.prior_version
        if not text.strip():
            raise Invalid("The body must be the text of a CRUSH map", field="text")
        checked = crush_text.compiled(self.view, text, fresh=True)
        version = checked.version
        if prior not in (UNSET, version):
            raise Conflict(
                f"The CRUSH map has changed since version {prior}: it has version {version} now",
                field="prior_version",
            )
        self._check_rules_in_use(checked.rules)
        return Plan(
            kind="osd_map",
            headline=f"Replacing CRUSH map in {self.view.name}",
            commands=[("calamari crush text", {"text": text, "prior_version": version})],
            expect=[CrushTextIs(checked.digest)],
            risks=self._risks_of(checked.crush) if checked.crush else [],
        )

    def _risks_of(self, crush: Crush) -> list[Risk]:
        tries = crush.tunables.get(TRIES)
        return risks_of_tries(self.view.osd_map.crush, tries if isinstance(tries, int) else None)

    def _check_rules_in_use(self, rules: set[int]) -> None:
        for pool in self.view.osd_map.pools:
            if pool.rule_id not in rules:
                raise Invalid(
                    f"The text lacks rule {pool.rule_id}, which the pool {pool.name} uses",
                    field="text",
                )


class CrushMapResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = CrushMapRequestFactory
    takes_json = False

    def rows(self, view: ClusterView) -> Any:
        """Raises NotReady if the host that reported the map has no crushtool."""
        text = view.osd_map.crush_map_text
        if text is None:
            raise NotReady(
                "The host that reported the OSD map cannot decompile the CRUSH map: "
                "install crushtool (ceph-base) on the monitors' hosts"
            )
        return text


RESOURCE = CrushMapResource()
