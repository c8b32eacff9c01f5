"""S3 users, with their keys and subusers. No row has a secret."""

from __future__ import annotations

from cthulhu.resources.shared.s3 import S3Resource
from cthulhu.storage.s3 import user_changes, users


class S3UserResource(S3Resource):
    inventory = users.S3UserInventory
    factory = user_changes.S3UserRequestFactory


RESOURCE = S3UserResource()
