"""The cluster's central configuration database."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import AT
from calamari_api.declaration import (
    CREATE,
    DELETE,
    UPDATE,
    WITH_KEY,
    Operation,
    Parameter,
    Resource,
)
from calamari_api.inputs import BLANK, EXACT, at_most, matching
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class ConfigOptionRow(msgspec.Struct):
    """A configuration option and its value. Values are strings as Ceph prints them."""

    id: str
    """`<who>:<name>`, with ~ for each slash"""
    name: str
    section: str | None
    """Section, such as global, osd or osd.3; null if the option is not set"""
    mask: str
    """Limits the option to some daemons of the section, such as class:hdd or host:node1"""
    value: str | None
    """The value, or null if it is secret"""
    secret: bool
    source: str
    """database or default; for a daemon: mon, file, override or default"""
    default: str | None
    type: str | None
    level: str | None
    """basic, advanced or dev"""
    description: str | None
    can_update_at_runtime: bool | None
    needs_restart: bool | None
    """A new value takes effect only when the daemon restarts"""
    enum_values: list[str]
    """Allowed values; empty unless the option is an enumeration"""
    min: str | None
    max: str | None
    services: list[str]
    """Daemon types that use it: osd, mon, common, ..."""
    see_also: list[str]
    """Related options"""
    long_description: str | None
    settable: bool | None
    """If false, the option can only be set in ceph.conf"""


class ConfigOptionUpdate(AcceptsRisks):
    value: Annotated[str, at_most(65536), BLANK, EXACT]
    """The new value, in the form that `ceph config set` takes"""


class ConfigOptionSet(ConfigOptionUpdate):
    who: Annotated[str, at_most(300)]
    """The daemons that the option applies to, such as global, osd, osd.3 or osd/class:hdd"""
    name: Annotated[str, matching(r"[a-zA-Z0-9_./ -]{1,255}")]
    """Name of the option. Spaces can stand for underscores"""


RESOURCE = Resource(
    name="config_option",
    scope=Scope.CONFIG,
    help="The monitors' configuration database: the options that are set, with their section, "
    "default and description. DELETE restores the default.",
    row=ConfigOptionRow,
    in_cluster=True,
    id_pattern=r"[a-zA-Z0-9_.:~-]{1,600}",
    timeout=60,
    unmeasured=True,
    query=(
        AT,
        Parameter(
            "match",
            Annotated[str, at_most(100)],
            "Options whose name contains this, set or not; at most 100 unset ones",
        ),
        Parameter("all", bool, "Include unset options; they have no section"),
        Parameter(
            "find",
            Annotated[str, at_most(200)],
            "Only options with all of these words in their name or description",
        ),
        Parameter(
            "service",
            Annotated[str, matching(r"[a-z-]{1,32}")],
            "Only options for this daemon type (osd, mon, ...); inferred from the name if an "
            "option declares none",
        ),
        Parameter(
            "daemon",
            Annotated[str, matching(r"[a-z]{3,6}\.[A-Za-z0-9_.-]{1,128}")],
            "The values that this daemon is running with, and their sources",
        ),
    ),
    create=Operation("Set an option", CREATE, WITH_KEY, ConfigOptionSet),
    update=Operation(
        "Change the value of an option that is set", UPDATE, WITH_KEY, ConfigOptionUpdate
    ),
    replace=Operation(
        "Set the option with this id", (CREATE, UPDATE), WITH_KEY, ConfigOptionUpdate
    ),
    delete=Operation("Restore the option's default", DELETE, WITH_KEY),
)
