"""What is wrong with a spec, and how to fix it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from ...errors import Invalid


class SpecInvalid(Invalid):
    """A specification that cannot be carried out as it stands.

    | code | means |
    |---|---|
    | `spec_invalid` | a value is missing, wrong, or clashes with another |
    | `spec_unreadable` | the text is neither YAML nor JSON |
    | `spec_impossible` | Ceph knows it, but hosts without containers cannot do it |

    `field` is the path of the offending field, such as `placement.count`.
    """

    code = "spec_invalid"
    title = "Invalid specification"

    def __init__(
        self, cause: str, cure: str = "", *, field: str | None = None, code: str = "spec_invalid"
    ) -> None:
        super().__init__(f"{cause}. {cure}" if cure else cause, field=field)
        self.cause = cause
        self.cure = cure
        self.code = code

    def inside(self, outer: str) -> SpecInvalid:
        """Prefix the error's field with `outer`."""
        self.field = f"{outer}.{self.field}" if self.field else outer
        return self


@contextmanager
def inside(field: str) -> Iterator[None]:
    """Prefix the field of any Invalid raised inside."""
    try:
        yield
    except Invalid as error:
        error.field = f"{field}.{error.field}" if error.field else field
        raise
