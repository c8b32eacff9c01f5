"""How complete the list of quotas is."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time, one_of
from calamari_api.resources.quota import KINDS
from calamari_api.scopes import Scope


class QuotaSamplingRow(msgspec.Struct):
    """How complete the list of quotas is for one kind."""

    id: Annotated[str, one_of(*KINDS)]
    state: Annotated[str, one_of("measured", "incomplete", "measuring", "not_used", "no_answer")]
    """incomplete: some cannot be read; measuring: some have not been read yet; not_used: the
    cluster has none, or nobody has used Calamari's S3 functions on it"""
    message: str
    """The state as a sentence"""
    objects: int | None
    """The number of objects of this kind, with or without a quota; null: not known"""
    unmeasured: int | None
    """How many of them have not been read yet"""
    measured_at: Time | None
    """When they were last listed; null: not yet"""


RESOURCE = Resource(
    name="quota_sampling",
    scope=Scope.CLUSTER,
    combines=(Scope.CEPHFS, Scope.POOL, Scope.S3),
    help="Whether `quota` lists all pools, subvolumes, buckets and S3 users, and if not, why.",
    row=QuotaSamplingRow,
    in_cluster=True,
    list_only=True,
)
