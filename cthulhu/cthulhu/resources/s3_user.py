"""S3 users, with their keys and subusers. No row has a secret."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.s3_user import S3UserRow
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.s3 import user_changes, users


class S3UserResource(FetchedResource):
    name = "s3_user"
    maps = ()  # the inventory announces its own changes
    factory = user_changes.S3UserRequestFactory
    commands = user_changes.COMMANDS

    def rows(self, view: ClusterView) -> Sequence[S3UserRow]:
        return users.current(view)

    def parse_id(self, text: str) -> str:
        return text

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        held = users.inventory(view)
        return Fetched(*held.listed(query), detailed=held.detailed())

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        return Fetched(*users.inventory(view).one(identifier))

    def check(self, view: ClusterView, identifier: str) -> None:
        """The factory looks at the cluster itself."""


RESOURCE = S3UserResource()
