"""Each declared operation has a handler in cthulhu that takes its input."""

from __future__ import annotations

import inspect
import json
import re
import typing

import pytest

from calamari_api.declaration import WITH_KEY, Operation
from calamari_api.docstrings import texts_of
from calamari_api.fields import fields_of
from calamari_api.inputs import Input
from calamari_api.risks import RisksOnly
from calamari_api.validation import decoded
from cthulhu.errors import CommandNotValid
from cthulhu.requests.factory import RequestFactory, input_of
from cthulhu.resource import Caller, ClusterResource, ServiceResource, discover
from cthulhu.rpc_server.cluster_calls import ClusterCalls
from cthulhu.rpc_server.service_calls import ServiceCalls
from tests.fixtures.declared_inputs import METHODS, operations, valid_body
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.three_osds import a_map
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough

BACKENDS = discover(())
every_operation = pytest.mark.parametrize(
    ("resource", "name", "operation"),
    [pytest.param(*each, id=f"{each[0].name}.{each[1]}") for each in operations()],
)


def handler_of(resource, name):
    backend = BACKENDS[resource.name]
    if isinstance(backend, ClusterResource):
        return getattr(backend.factory, name, backend.factory.apply)
    return getattr(type(backend), name if name in METHODS else "apply")


def inputs_taken_by(handler):
    hints = typing.get_type_hints(handler)
    kinds = [kind for hint in hints.values() for kind in typing.get_args(hint) or (hint,)]
    return tuple(kind for kind in kinds if inspect.isclass(kind) and issubclass(kind, Input))


@every_operation
def test_its_handler_is_annotated_with_its_input(resource, name, operation):
    handler = handler_of(resource, name)
    assert handler not in (*vars(RequestFactory).values(), *vars(ServiceResource).values())
    assert not re.search(r"\[str, Any\]", str(handler.__annotations__))
    given = None if operation.input is RisksOnly else operation.input  # that goes to the gate
    if given and fields_of(given):
        assert issubclass(given, inputs_taken_by(handler))
    if handler.__name__ == name and name not in METHODS:
        assert len(inspect.signature(handler).parameters) == 2 + bool(given)


@every_operation
def test_it_takes_a_body_with_its_required_fields_and_explains_each_field(
    resource, name, operation
):
    if operation.input:
        body = valid_body(resource, name)
        assert decoded(operation.input, body).given().keys() <= body.keys()
        row = (
            resource.row
            if name in METHODS and hasattr(resource.row, "__struct_fields__")
            else Input
        )
        explained = {*texts_of(operation.input), *texts_of(row)}
        public = {each.name for each in fields_of(operation.input) if not each.internal}
        assert public - explained <= {"name"}


def test_an_operation_cannot_be_declared_without_its_permission_and_retry_rule():
    with pytest.raises(TypeError, match="'needs' and 'retry'"):
        Operation("Erase everything")


@pytest.fixture
def service(tmp_path, transactional_db):
    service = Service(tmp_path)
    yield service
    service.manager.eventer.flush(5)
    service.manager.store.close()


def test_an_operation_that_may_be_retried_with_its_key_returns_the_first_request(service):
    """Its object does not exist, so any other answer than that request would be an error."""
    service.cluster_says("node1", osd_map=a_map(1))
    manager, caller = service.manager, Caller("ann", idempotency_key="again")
    manager.requests.known = lambda asking: "the first" if asking.idempotency_key else None
    for resource, name, operation in operations():
        if operation.retry is not WITH_KEY:
            continue
        backend = manager.resources[resource.name]
        calls = (ClusterCalls if isinstance(backend, ClusterResource) else ServiceCalls)(manager)
        rest = [] if name == "create" else ["x"] if name in METHODS else ["x", "command", name]
        fsid, method = FSID if resource.in_cluster else None, METHODS.get(name, "POST")
        answer = calls.write(backend, fsid, method, rest, valid_body(resource, name), caller)
        assert (answer.status, json.loads(answer.body)) == (202, {"request_id": "the first"})


def test_the_body_of_an_undeclared_command_is_refused_instead_of_dropped():
    with pytest.raises(CommandNotValid, match="no command link that takes arguments"):
        input_of("orchestrator", "POST", "link", {"force": True})
    assert input_of("orchestrator", "POST", "link", {}) is None
