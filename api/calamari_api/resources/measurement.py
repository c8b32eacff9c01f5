"""Closer looks at pools, which cost too much to run unasked."""

from __future__ import annotations

from typing import Annotated

from calamari_api.breakdown import Measurement
from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.inputs import Input, Name, Seconds, between
from calamari_api.scopes import Scope


class MeasurementCreate(Input):
    pool: Name
    """The name of the pool"""
    seconds: Annotated[Seconds, between(1, 3600)] = 60
    """Stop after this time, and use what has been measured until then"""


RESOURCE = Resource(
    name="measurement",
    scope=Scope.POOL,
    help="The last measurement of each pool. It lists the pool's objects, and reads the sizes of "
    "snapshots, uploads and old versions. Its results are in the pool's breakdown.",
    row=Measurement,
    in_cluster=True,
    bulk=False,
    create=Operation(
        "Start to measure a pool",
        UPDATE,
        NEVER,
        MeasurementCreate,
        replies={201: Measurement},
        harmless="A measurement only reads, and stops after its time.",
    ),
    delete=Operation(
        "Cancel the measurement",
        UPDATE,
        NEVER,
        replies={204: None},
        harmless="It only stops the reading, and changes nothing in the cluster.",
    ),
)
