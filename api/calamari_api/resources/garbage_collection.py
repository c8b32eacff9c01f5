"""The garbage collection of the S3 gateway."""

from __future__ import annotations

from calamari_api.common import RequestAccepted
from calamari_api.declaration import DELETE, WITH_KEY, Operation, Resource
from calamari_api.inputs import Input
from calamari_api.scopes import Scope


class GarbageCollectionInput(Input):
    include_all: bool = False
    """Also collect garbage that is not due yet. A client that is still reading a deleted or
    overwritten object then gets an error"""


RESOURCE = Resource(
    name="garbage_collection",
    scope=Scope.S3,
    help="Free the space of deleted S3 objects and aborted uploads now. By default, the gateway "
    "keeps it for two hours, and collects it once an hour. A full cluster refuses this call.",
    row=RequestAccepted,
    in_cluster=True,
    post_only=True,
    create=Operation(
        "Run the gateway's garbage collection",
        DELETE,
        WITH_KEY,
        GarbageCollectionInput,
        harmless="It frees only the parts of objects that were deleted or overwritten, and only "
        "`include_all` ends their grace period.",
    ),
)
