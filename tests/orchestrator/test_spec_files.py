"""Files of specifications, as people save them."""

from __future__ import annotations

import json

import pytest
import yaml

from cthulhu.orchestrator.specs import HostSpec, ServiceSpec, SpecInvalid, read_specs, write_specs
from tests.fixtures.orchestrator.ceph_16 import service_spec

FILE = """\
# all of the cluster
service_type: host
hostname: n1
addr: 10.0.0.1
labels: mon
---
service_type: mon
placement:
  label: mon
---
---
service_type: osd
service_id: all
placement: {host_pattern: '*'}   # every host
spec:
  data_devices:
    rotational: yes
"""


def names(text: str | bytes) -> list[str]:
    return [
        spec.hostname if isinstance(spec, HostSpec) else spec.service_name()
        for spec in read_specs(text)
    ]


@pytest.mark.parametrize(
    "data",
    [
        FILE,
        FILE.encode(),
        FILE.encode("utf-8-sig"),
        FILE.encode("utf-16"),
        FILE.encode("utf-16-le"),
        FILE.replace("\n", "\r\n").encode(),
        FILE.replace("service_type: mon", "Service_Type: MON"),
        "\ufeff" + FILE,
    ],
    ids=["text", "utf-8", "bom", "utf-16", "utf-16 without bom", "crlf", "case", "text with bom"],
)
def test_a_file_is_read_however_the_editor_saved_it(data: str | bytes) -> None:
    assert names(data) == ["n1", "mon", "osd.all"]


def test_json_is_read_too_also_with_tabs_and_as_a_list() -> None:
    data = [{"service_type": "mon"}, {"hostname": "n1", "addr": "n1", "labels": [], "status": ""}]
    assert names(json.dumps(data, indent="\t")) == ["mon", "n1"]
    assert names(json.dumps(data[0])) == ["mon"]


@pytest.mark.parametrize("as_json", [False, True])
def test_what_is_written_is_read_again_by_us_and_by_ceph(as_json: bool) -> None:
    specs = read_specs(FILE)
    text = write_specs(specs, as_json=as_json)
    assert read_specs(text) == specs
    if not as_json:
        _, mon, osd = yaml.safe_load_all(text)
        theirs = [service_spec.ServiceSpec.from_json(data) for data in (mon, osd)]
        assert [spec.service_name() for spec in theirs] == ["mon", "osd.all"]


def test_nothing_is_no_specification() -> None:
    assert read_specs("# later\n") == read_specs("") == []


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("service_type: mon\nplacement:\n\tcount: 3\n", "Line 3: a tab. YAML is indented"),
        ("service_type: mon\nplacement: count: 3\n", "Line 2: mapping values"),
        ("service_type: mon\nservice_type: mgr\n", "Line 2: `service_type` is given twice"),
        ("a: &a [1]\nb: *c\n", "Line 2: found undefined alias"),
        ("a: " + "[" * 60, "nested too deeply"),
        ("[" * 200_000, "Line 1: exceeded maximum nesting depth"),
        ("a: !!python/name:os.system x\n", "Line 1: could not determine a constructor"),
        ("when: 2020-13-45\n", "neither YAML nor JSON: month must be"),
        ("a: \x01\n", "neither YAML nor JSON"),
        (b"service_type: mon\n# caf\xe9\n", "Line 2 is not utf-8. Save the file as UTF-8"),
        ("#" * 300_000, "more than"),
        ("a: &a [1,1,1,1,1,1,1,1,1,1]\n" + "".join(
            f"{new}: &{new} [{','.join([f'*{old}'] * 10)}]\n" for old, new in zip("abcde", "bcdef", strict=True)
        ), "More than 100000 values"),
        ("a: &a [*a]\n", "More than 100000 values"),
    ],
    ids=["tab", "colon", "twice", "alias", "deep", "very deep", "tag", "date", "control", "latin-1", "long", "laughs", "endless"],
)  # fmt: skip
def test_what_cannot_be_read_is_refused_with_the_line(text: str | bytes, words: str) -> None:
    with pytest.raises(SpecInvalid, match=words.replace("`", ".")) as refusal:
        read_specs(text)
    assert refusal.value.code == "spec_unreadable"


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (
            "service_type: mon\nplacement:\n  count: many\n",
            "Line 3: `count`: expected a whole number, got text",
        ),
        ("service_type: mon\n---\n\nservice_type: mds\n", "Line 4: A service of type `mds` needs"),
        ("- service_type: mon\n- service_type: mom\n", "Line 2: There is no service"),
        ("just words", "Line 1: Expected a mapping"),
        ("service_type: host\nhostname: n_1\n", "Line 2: `n_1` is not a valid host name"),
        ("service_type: host\n", "hostname"),
    ],
)
def test_a_wrong_value_is_refused_with_its_line(text: str, words: str) -> None:
    with pytest.raises(SpecInvalid) as refusal:
        read_specs(text)
    assert words in str(refusal.value)


def test_a_spec_of_ceph_orch_ls_export_is_read() -> None:
    exported = service_spec.ServiceSpec("mon", placement=service_spec.PlacementSpec(count=3))
    assert read_specs(yaml.dump(exported)) == [ServiceSpec("mon", count=3)]
