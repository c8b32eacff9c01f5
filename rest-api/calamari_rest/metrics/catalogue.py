"""The curated graphs of clusters, pools, OSDs, hosts and daemons.

graphs/ holds only data. A target is a Graphite expression template: `{fsid}` and the scope's name
(`{pool}`, `{osd}`, `{host}`, `{mon}`, `{mds}`) stand for the object, sanitized to one component of
a series name. tests/unit/rest/test_metrics_catalogue.py parses them all.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from .graphs.cluster import OF_CLUSTER
from .graphs.daemon import OF_MDS, OF_MON, OF_OSD
from .graphs.graph import Graph
from .graphs.host import OF_HOST
from .graphs.pool import OF_POOL
from .graphs.service import OF_CALAMARI

GRAPHS: Final[tuple[Graph, ...]] = (
    *OF_CLUSTER,
    *OF_POOL,
    *OF_OSD,
    *OF_HOST,
    *OF_MON,
    *OF_MDS,
    *OF_CALAMARI,
)
GRAPH: Final[Mapping[str, Graph]] = {graph.id: graph for graph in GRAPHS}
"""By id."""
