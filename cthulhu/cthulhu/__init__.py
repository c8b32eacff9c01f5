"""cthulhu: the service that tracks the state of the clusters and makes every change to them."""

from . import aliases as aliases

__version__ = "2.5.0"
