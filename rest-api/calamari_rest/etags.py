"""Which members of an object its ETag covers: its identity, and what can be written.

`id` is covered, and each member with the name of a field of the resource's `create`, `update` or
`replace`. A resource's `identity` and `written` say what cannot be derived from that.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache

from cthulhu.listing.tags import REST

from .faces import all_endpoints
from .inputs import InputSerializer


def covered(inputs: Iterable[type[InputSerializer] | None], *more: str) -> tuple[str, ...]:
    """Names that are no member of the object, such as `force`, have no effect."""
    names = (str(name) for serializer in inputs if serializer for name in serializer().fields)
    return tuple(sorted({"id", *more, *names}))


@cache
def coverage_of(resource: str) -> tuple[str, ...]:
    """For `RpcClient`. Empty for a resource without writes, whose tags cover the whole body."""
    for each in all_endpoints():
        if each.name == resource and any(set(route.actions) - {"get"} for route in each.routes()):
            more = *each.identity.split(), *each.written.split(), *[REST] * each.unmeasured
            return covered((each.create, each.update, each.replace), *more)
    return ()
