"""mgr modules and their options."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import WORD
from calamari_api.inputs import Input
from calamari_api.scopes import Scope


class ModuleOptionRow(msgspec.Struct):
    """An option of a module."""

    id: str
    """Name in the configuration database (`config_option`), where it is set"""
    name: str
    """Name of the option in its module"""
    type: str
    level: str
    """basic, advanced or dev"""
    description: str
    default: str
    value: str | None
    """The value, or null if it is secret"""
    is_set: bool
    """If false, the value is the default"""
    enum_values: list[str]
    """Allowed values; empty unless the option is an enumeration"""


class MgrModuleRow(msgspec.Struct):
    """A mgr module."""

    id: str
    """The name"""
    enabled: bool
    always_on: bool
    """This release of Ceph always runs it: it cannot be disabled"""
    can_run: bool | None
    """Whether the module can run; null until a manager has reported it"""
    error: str | None
    """Why it cannot run"""
    options: list[ModuleOptionRow]


class MgrModuleUpdate(Input):
    enabled: bool
    """Whether the module runs. Every change restarts the active manager, so usage and PG statistics
    are unavailable for a few seconds"""


RESOURCE = Resource(
    name="mgr_module",
    scope=Scope.CONFIG,
    help="Manager (mgr) modules and their options. Set the options through `config_option`.",
    row=MgrModuleRow,
    in_cluster=True,
    id_pattern=WORD,
    unmeasured=True,
    update=Operation(
        "Enable or disable the module",
        UPDATE,
        WITH_KEY,
        MgrModuleUpdate,
        harmless="Clients read and write without the manager and its modules.",
    ),
)
