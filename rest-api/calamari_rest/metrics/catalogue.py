"""The curated graphs of clusters, pools, OSDs, hosts, daemons and RBD images.

graphs/ holds only data. A target is a Graphite expression template: `{fsid}` and the scope's name
(`{pool}`, `{osd}`, `{host}`, `{mon}`, `{mds}`, `{rbd_image}`) stand for the object, as one
component of a series name. tests/metrics/test_metrics_catalogue.py parses them all.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from .graphs.cluster import OF_CLUSTER
from .graphs.daemon import OF_MDS, OF_MON, OF_OSD
from .graphs.graph import Graph
from .graphs.host import OF_HOST
from .graphs.image import OF_BUSIEST_IMAGES, OF_IMAGE
from .graphs.pool import OF_POOL
from .graphs.service import OF_CALAMARI

GRAPHS: Final[tuple[Graph, ...]] = (
    *OF_CLUSTER,
    *OF_BUSIEST_IMAGES,
    *OF_POOL,
    *OF_OSD,
    *OF_HOST,
    *OF_MON,
    *OF_MDS,
    *OF_IMAGE,
    *OF_CALAMARI,
)
GRAPH: Final[Mapping[str, Graph]] = {graph.id: graph for graph in GRAPHS}
"""By id."""
