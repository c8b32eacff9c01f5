"""Graphs of RBD images. An image has points only while it is among the busiest."""

from __future__ import annotations

from calamari_agent.protocol.rbd_load import SERIES, id_of_component
from cthulhu.metrics.measures import Scope

from .graph import Family, Graph, Target

_IMAGES = SERIES + ".{fsid}"
_IMAGE = Family(Scope.RBD_IMAGE, _IMAGES + ".{rbd_image}")
_RATES = (("ops", "operations", "ops/s"), ("bytes", "throughput", "bytes/s"))

OF_BUSIEST_IMAGES = tuple(
    Graph(
        id=f"cluster_rbd_{rate}",
        scope=Scope.CLUSTER,
        title=f"Busiest images: {title}",
        unit=unit,
        targets=(Target("{}", f"aliasByNode({_IMAGES}.*.{rate},3)", id_of_component),),
        most=10,
        help="Reads and writes of the ten RBD images that had the most in this range.",
        sparse=True,
        needs="RBD images in use",
    )
    for rate, title, unit in _RATES
)
OF_IMAGE = tuple(
    _IMAGE.graph(
        f"rbd_image_{rate}",
        title.capitalize(),
        unit,
        {"read": f"read_{rate}", "write": f"write_{rate}"},
        sparse=True,
        needs="the image to be among the ten busiest",
    )
    for rate, title, unit in _RATES
)
