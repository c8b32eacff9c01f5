"""The same bad input gets the same field and code at every entry point.

The cases are generated from the declarations. A real cthulhu answers, in front of simulated hosts.
"""

from __future__ import annotations

from argparse import Namespace

import pytest

from calamari_api.catalogue import declarations
from calamari_api.fields import fields_of
from calamari_client.commands.transport import Call
from calamari_client.errors import ApiError
from calamari_client.rest_transport import RestTransport
from calamari_ctl.common import Calls
from calamari_rest.roles import Role
from cthulhu.declared.document import Document
from cthulhu.declared.storage import spec
from cthulhu.declared.storage.plan import SPEC_NAMES, plan_storage
from cthulhu.errors import Invalid
from tests.fixtures.declared_inputs import bad_values, operations, valid_body
from tests.fixtures.web.routes import example
from tests.fixtures.web.two_clusters import OURS, call

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

IN_A_SPEC = {
    "pool": ("pools", {"name": "a"}),
    "filesystem": ("filesystems", {"name": "a"}),
    "subvolume": ("subvolumes", {"filesystem": "a", "name": "a"}),
    "cephx_user": ("cephx_users", {"name": "client.a", "template": "read_only"}),
    "s3_user": ("s3_users", {"name": "a"}),
    "bucket": ("buckets", {"name": "abc", "owner": "a"}),
    "nfs_export": (
        "nfs_exports",
        {"nfs_cluster": "a", "pseudo_path": "/a", "filesystem": "a", "clients": ["192.0.2.0/24"]},
    ),
}


def cases(operation):
    for field in fields_of(operation.input) if operation.input else ():
        if not field.internal:
            yield from ((field.name, value) for value in bad_values(field))


def refusal(transport, made):
    with pytest.raises(ApiError) as caught:
        transport(made)
    return caught.value.status, caught.value.code, caught.value.field


@pytest.fixture
def server(two, act_as, monkeypatch, tmp_path):
    monkeypatch.setenv("CALAMARI_CONFIG", str(tmp_path / "calamari.conf"))
    act_as(Role.SUPERUSER)
    return two


@pytest.mark.slow
@pytest.mark.blocking
def test_rest_the_client_and_calamari_ctl_refuse_alike(server):
    client, ctl, count = RestTransport(), Calls(Namespace(), server.manager.config)._over_rpc, 0
    for resource, name, operation in operations():
        server.report()  # on a busy machine, the clusters would lose contact before the end
        fsid = OURS if resource.in_cluster and not resource.is_global else None
        id = None if name == "create" or resource.singleton else example("id", resource.id_pattern)
        for field, value in cases(operation):
            made = Call(resource.name, name, id, valid_body(resource, name) | {field: value}, fsid)
            expected, case = (400, "invalid", field), (resource.name, name, field)
            assert refusal(ctl, made) == expected, case
            if resource.name == "crush_map":  # by REST its body is text, and this is a parameter
                assert refusal(client, made) == expected, case
                continue
            reply = call(server.admin, made.method, made.path, made.body)
            problem = reply.json()
            assert (reply.status_code, problem["code"], problem["field"]) == expected, case
            assert refusal(client, made) == expected, case
            count += 1
    assert count > 300


@pytest.mark.parametrize(
    ("line", "field"),
    [
        ("pool create a --pg-num 8 --size 256", "size"),
        ("rbd create own-pool/a --size 511B", "size"),
        ("osd set 0 --reweight 1.5", "reweight"),
        ("flag set noout --scope planet", "scope"),
    ],
)
def test_both_command_lines_leave_the_limits_to_the_server(server, typed, line, field):
    for program in ("calamari", "calamari-ctl"):
        error = typed(f"{program} {line} --cluster {OURS} --json").json["error"]
        assert (error["code"], error["field"]) == ("invalid", field), program


@pytest.mark.parametrize("resource", IN_A_SPEC)
def test_a_cluster_spec_names_the_same_field_inside_its_entry(resource):
    """Its code may be `spec_invalid`, which is the kind of `invalid` that specs have always had."""
    (listed, valid), count = IN_A_SPEC[resource], 0
    record = spec.DECLARED[listed]
    for field, value in cases(declarations()[resource].create):
        name = SPEC_NAMES.get(field, field)
        if name not in record.__struct_fields__:
            continue
        entry = valid | {name: value}
        if name in ("bucket", "subvolume"):  # an export has one source
            del entry["filesystem"]
        storage = {listed: [entry]}
        document = {"hosts": ["n1"], "mon": {"count": 1}, "storage": storage}
        with pytest.raises(Invalid) as caught:
            plan_storage(None, None, Document(document).storage, {})
        assert caught.value.field == f"storage.{listed}[0].{name}"
        assert caught.value.code in ("invalid", "spec_invalid")
        count += 1
    assert count
