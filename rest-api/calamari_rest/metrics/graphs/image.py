"""Graphs of RBD images. An image has points only while it is among the busiest."""

from __future__ import annotations

from calamari_agent.protocol.rbd_load import SERIES, id_of_component
from cthulhu.metrics.measures import Scope

from .graph import Graph, Target, pairs

_IMAGES = SERIES + ".{fsid}"
_IMAGE = _IMAGES + ".{rbd_image}"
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
    Graph(
        id=f"rbd_image_{rate}",
        scope=Scope.RBD_IMAGE,
        title=title.capitalize(),
        unit=unit,
        targets=pairs(("read", f"{_IMAGE}.read_{rate}"), ("write", f"{_IMAGE}.write_{rate}")),
        sparse=True,
        needs="the image to be among the ten busiest",
    )
    for rate, title, unit in _RATES
)
