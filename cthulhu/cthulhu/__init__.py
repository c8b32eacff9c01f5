"""cthulhu: the service that knows the clusters' state and carries out every change to them."""

from . import aliases as aliases

__version__ = "2.0.0.dev1"
