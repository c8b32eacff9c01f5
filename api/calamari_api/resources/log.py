"""The tail of the cluster log as text, in the original's format."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import at_most
from calamari_api.scopes import Scope


class Lines(msgspec.Struct):
    """The end of a log."""

    lines: str
    """Lines, separated by newlines"""


LINES = Parameter(
    "lines", Annotated[int, at_most(10**9 - 1)], "Number of lines, 40 by default, 1000 at most"
)
CLUSTER_LOG = (
    LINES,
    Parameter(
        "channel",
        Annotated[str, one_of("cluster", "audit", "cephadm", "*")],
        "cluster (the default), audit (who ran which command), cephadm (what it deploys, and "
        "why that fails), or * for all",
    ),
    Parameter(
        "level",
        Annotated[str, one_of("debug", "info", "sec", "warn", "error")],
        "Minimum level, info by default",
    ),
    Parameter(
        "since", Time, "Start time (ISO 8601); searches the last 10,000 lines of a monitor's log"
    ),
    Parameter("until", Time, "End time (ISO 8601, exclusive)"),
)


RESOURCE = Resource(
    name="log",
    scope=Scope.LOG,
    help="The last lines of the cluster log, as text.",
    row=Lines,
    in_cluster=True,
    singleton=True,
    query=CLUSTER_LOG,
)
