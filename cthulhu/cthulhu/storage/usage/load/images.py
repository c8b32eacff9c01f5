"""The load of RBD images."""

from __future__ import annotations

from calamari_agent.protocol.rbd_load import RATES

from ...rbd.load import measure
from .meter import LoadMeter
from .rows import MEASURING, Reading, consumer

_WITHOUT_FIGURES = {
    "measuring": MEASURING,
    "no_pools": Reading("not_used", "No pool has the application rbd"),
    "no_manager": Reading("no_answer", "No manager is active"),
}


class Images(LoadMeter):
    def measure(self) -> Reading:
        state, images = measure(self.view)
        consumers = [
            consumer("rbd_image", str(image), [figures[name] for name in RATES])
            for image, figures in images.items()
        ]
        return _WITHOUT_FIGURES.get(state) or Reading("measured", "The busiest images", consumers)
