"""The cluster-wide OSD flags, as one object of booleans."""

from __future__ import annotations

import msgspec

from calamari_api.resources.osd_config import OsdConfigRow, OsdConfigUpdate
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.requests.expectations import FlagIs
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Command, Plan
from cthulhu.resource import ClusterResource

FLAGS = tuple(field.encode_name for field in msgspec.structs.fields(OsdConfigRow))


class OsdConfigRequestFactory(RequestFactory):
    def update(self, _: None, body: OsdConfigUpdate) -> Plan | None:
        held = msgspec.to_builtins(_row(self.view))
        changes = {name: value for name, value in body.given().items() if value != held[name]}
        if not changes:
            return None
        commands: list[Command] = [
            ("osd set" if value else "osd unset", {"key": name}) for name, value in changes.items()
        ]
        listed = ", ".join(f"{name}={value}" for name, value in changes.items())
        return Plan(
            kind="osd_map",
            headline=f"Modifying OSD config {self.view.name} ({listed})",
            commands=commands,
            expect=[FlagIs(name, value) for name, value in changes.items()],
        )


class OsdConfigResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = OsdConfigRequestFactory

    def rows(self, view: ClusterView) -> OsdConfigRow:
        return _row(view)


def _row(view: ClusterView) -> OsdConfigRow:
    return OsdConfigRow(*(FlagIs(name, True).holds(view.osd_map) for name in FLAGS))


RESOURCE = OsdConfigResource()
