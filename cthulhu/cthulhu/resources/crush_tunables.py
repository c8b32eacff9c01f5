"""CRUSH tunables, as one object."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources.crush_tunables import UNKNOWN, CrushTunablesRow, CrushTunablesUpdate
from cthulhu.availability.never_clean import TRIES, risks_of_tries
from cthulhu.cluster import replies
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid
from cthulhu.requests.crush_expectations import CrushTunablesAre
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Command, Plan
from cthulhu.resource import ClusterResource

_PROFILE_MARKERS: dict[str, dict[str, int | str]] = {
    "optimal": {"optimal_tunables": 1},
    "default": {},
    "legacy": {"legacy_tunables": 1},
}
"""Profiles that the map reports under another name, and the values that identify them."""
_TRIES = {"legacy": 19, "argonaut": 19}
"""The profiles with fewer tries than the default."""
VALUES = CrushTunablesRow.__struct_fields__[4:]


class CrushTunablesRequestFactory(RequestFactory):
    """Sets a profile, or edits single values in the compiled map: most have no mon command."""

    def update(self, _: None, body: CrushTunablesUpdate) -> Plan | None:
        held, profile = self.view.osd_map.crush.tunables, body.profile
        values = {name: value for name, value in body.given().items() if name in VALUES}
        if profile == held.get("profile", UNKNOWN) and (values or profile == UNKNOWN):
            profile = UNSET  # a client has sent the row back, perhaps with a changed value
        if profile == UNKNOWN:
            raise Invalid("The profile `unknown` cannot be set", field="profile")
        command: Command
        expected: dict[str, int | str]
        if profile:
            if values:
                raise Invalid(
                    "A profile sets all values: give either a profile or values", field="profile"
                )
            expected = _PROFILE_MARKERS.get(profile, {"profile": profile})
            if expected and expected.items() <= held.items():
                return None
            command = ("osd crush tunables", {"profile": profile})
        else:
            missing = [name for name in values if name not in held]
            if missing:
                raise Invalid("This release of Ceph has no such tunable", field=missing[0])
            expected = {name: value for name, value in values.items() if value != held[name]}
            if not expected:
                return None
            command = ("calamari crush edit", {"tunables": expected})
        return Plan(
            kind="osd_map",
            headline=f"Setting CRUSH tunables in {self.view.name}",
            commands=[command],
            expect=[CrushTunablesAre(expected)] if expected else [],
            risks=risks_of_tries(
                self.view.osd_map.crush, _TRIES.get(profile or "", values.get(TRIES))
            ),
        )


class CrushTunablesResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = CrushTunablesRequestFactory

    def rows(self, view: ClusterView) -> CrushTunablesRow:
        held = view.osd_map.crush.tunables
        given = {name: held.get(name, 0) for name in VALUES}
        numbers = replies.read(given, dict[str, int], "osd crush dump")
        return CrushTunablesRow(
            profile=str(held.get("profile", UNKNOWN)),
            optimal_tunables=bool(held.get("optimal_tunables", 0)),
            legacy_tunables=bool(held.get("legacy_tunables", 0)),
            minimum_required_version=str(held.get("minimum_required_version", "")),
            **numbers,
        )


RESOURCE = CrushTunablesResource()
