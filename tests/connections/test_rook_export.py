"""Rook's export is understood as people paste it, and only its health checker's key is taken."""

from __future__ import annotations

import json
import re
import textwrap

import pytest

from calamari_api.inputs import InvalidInput
from calamari_api.resources.connection import ConnectionCreate
from calamari_api.validation import decoded
from cthulhu.connections.inputs import Access, access_in
from cthulhu.errors import Invalid

from .rook_exports import CSI_KEY, OTHER_SECRETS, S3_SECRET, USER, as_json, as_shell

FSID = "6f1c3b0e-5b7a-4c3e-9c55-0d3c5a1b2c3d"
KEY = "AQBvaBFZAAAAABAAhealth+checker/healthA=="
OWN_KEY = "AQBvaBFZAAAAABAAAAAAAAAAAAAAAAAAAAAAAA=="
MONITOR = "192.0.2.1:6789"
SHELL = as_shell(MONITOR, FSID, KEY)
JSON = as_json(MONITOR, FSID, KEY)
FIELDS = ("mon_host", "ceph_conf", "key", "keyring")
PASTES = {
    "shell": SHELL,
    "windows": "\ufeff" + SHELL.replace("\n", "\r\n"),
    "one line": SHELL.replace("\n", " "),
    "lost line breaks": SHELL.replace("\n", ""),
    "quoted": re.sub(r"(ROOK_\w+)=(.*)", r'\1="\2"', SHELL),
    "env file": SHELL.replace("export ", ""),
    "old key in a comment": f"#  export ROOK_EXTERNAL_USER_SECRET={OWN_KEY}\n{SHELL}",
    "json": JSON,
    "indented": json.dumps(json.loads(JSON), indent=2),
    "wrapped": textwrap.fill(JSON, 80),
    "prompts": f"[root@a ~]# python3 script.py\n{JSON}[root@a ~]#",
    "user without its type": JSON.replace("client.", ""),
}
MISTAKES = {
    "only other keys": (SHELL.replace("USER_SECRET=", "X="), "no valid ROOK_EXTERNAL_USER_SECRET"),
    "only other users": (JSON.replace("operator-creds", "x"), "no valid ROOK_EXTERNAL_USER_SECRET"),
    "short key": (SHELL.replace(KEY, KEY[:30]), "no valid ROOK_EXTERNAL_USER_SECRET"),
    "last line": (f"export RGW_ADMIN_OPS_USER_SECRET_KEY={S3_SECRET}", "no valid .*MON_DATA"),
    "key as fsid": (SHELL.replace(FSID, CSI_KEY), "no valid ROOK_EXTERNAL_FSID"),
    "key as user": (JSON.replace(USER, CSI_KEY), "no valid ROOK_EXTERNAL_USERNAME"),
    "two exports": (JSON + JSON.replace(KEY, OWN_KEY), "several values"),
    "cut off": (JSON[:-30], "not valid JSON"),
}


def read(**body):
    return access_in(decoded(ConnectionCreate, body))


@pytest.mark.parametrize("form", PASTES)
def test_one_paste_is_enough_in_any_field(form):
    for field in FIELDS:
        assert read(**{field: PASTES[form]}) == Access(MONITOR, USER, KEY, FSID)


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_is_named_without_any_key(mistake):
    text, message = MISTAKES[mistake]
    for field in FIELDS:
        with pytest.raises(Invalid, match=message) as refused:
            read(**{field: text})
        assert refused.value.field == field
        assert not any(secret in refused.value.detail for secret in OTHER_SECRETS)


def test_other_fields_take_precedence():
    assert read(mon_host="mon1", key=JSON) == Access("mon1", USER, KEY, FSID)
    assert read(mon_host=SHELL, key=OWN_KEY) == Access(MONITOR, "client.calamari", OWN_KEY, FSID)
    assert read(mon_host=SHELL, key=KEY) == read(mon_host=SHELL, key=SHELL) == read(key=SHELL)


def test_another_user_of_the_export_cannot_be_chosen():
    with pytest.raises(Invalid, match=f"only the key of {USER}"):
        read(keyring=JSON, user="csi-rbd-node")


def test_a_comment_does_not_turn_a_conf_into_an_export():
    conf = f"[global]\n; ROOK_EXTERNAL_FSID={FSID}\nmon_host = mon1 # ROOK_EXTERNAL_CEPH_MON_DATA=a"
    assert read(ceph_conf=conf, key=KEY) == Access("mon1", key=KEY)


def test_only_an_export_may_be_so_long():
    with pytest.raises(InvalidInput):
        read(mon_host="a" * 4001, key=KEY)
