"""mgr modules and their options."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import WORD
from calamari_api.inputs import UNSET, Input, Unset
from calamari_api.scopes import Scope


class ModuleOptionRow(msgspec.Struct):
    """An option of a module."""

    id: str
    """Name in the configuration database (`config_option`), where it is set"""
    name: str
    """As the module calls it"""
    type: str
    level: str
    """basic, advanced or dev"""
    description: str
    default: str
    value: str | None
    """null: it is secret, and never shown"""
    is_set: bool
    """false: the value is the default"""
    enum_values: list[str]
    """Allowed values; empty: not an enumeration"""


class MgrModuleRow(msgspec.Struct):
    """A mgr module."""

    id: str
    """The name"""
    enabled: bool
    always_on: bool
    """This release of Ceph always runs it: it cannot be disabled"""
    can_run: bool | None
    """null: no manager has reported it yet"""
    error: str | None
    """Why it cannot run"""
    options: list[ModuleOptionRow]


class MgrModuleUpdate(Input):
    enabled: bool | Unset = UNSET
    """Every change restarts the active manager: usage and PG statistics are unavailable for a few
    seconds"""


RESOURCE = Resource(
    name="mgr_module",
    scope=Scope.CONFIG,
    help="Manager (mgr) modules and their options. Set the options through `config_option`.",
    row=MgrModuleRow,
    in_cluster=True,
    id_pattern=WORD,
    unmeasured=True,
    update=Operation("Enable or disable the module", UPDATE, WITH_KEY, MgrModuleUpdate),
)
