"""A CRUSH map is changed in its compiled form: what is not meant to change does not, to the bit."""

from __future__ import annotations

import errno
import json
import re
import shutil
import struct
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest

from calamari_agent import crush_codec, crush_maps
from calamari_agent.containers import OF_HOST
from calamari_agent.crush_codec import NotACrushMap, Rule
from calamari_agent.protocol.problems import CommandError
from tests.fixtures.release import ceph_release

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.skipif(shutil.which("crushtool") is None, reason="needs Ceph's crushtool"),
]

TEXT = """\
tunable choose_local_tries 0
tunable choose_local_fallback_tries 0
tunable choose_total_tries 50
tunable chooseleaf_descend_once 1
tunable chooseleaf_vary_r 1
tunable chooseleaf_stable 1
tunable straw_calc_version 1
tunable allowed_bucket_algs 54
device 0 osd.0 class hdd
device 1 osd.1 class ssd
device 2 osd.2 class hdd
type 0 osd
type 1 host
type 2 rack
type 3 root
host a {
    id -2
    id -12 class hdd
    id -22 class ssd
    alg straw2
    hash 0
    item osd.0 weight 1.000
    item osd.1 weight 1.000
}
host b {
    id -3
    id -13 class hdd
    id -23 class ssd
    alg straw2
    hash 0
    item osd.2 weight 2.000
}
rack r {
    id -4
    id -14 class hdd
    id -24 class ssd
    alg straw2
    hash 0
    item a weight 2.000
}
root default {
    id -1
    id -11 class hdd
    id -21 class ssd
    alg straw2
    hash 0
    item r weight 2.000
    item b weight 2.000
}
rule first {
    id 0
    type replicated
    min_size 1
    max_size 10
    step take default class hdd
    step chooseleaf firstn 0 type host
    step emit
}
rule third {
    id 2
    type erasure
    min_size 3
    max_size 4
    step set_chooseleaf_tries 5
    step take default
    step choose indep 0 type osd
    step emit
}
"""
UNEVEN = 12345
"""A raw weight (0.18836...) that the text cannot say."""


def compile_by_crushtool(directory: Path, text: str) -> bytes:
    source, target = directory / "map.txt", directory / "map"
    source.write_text(text)
    subprocess.run(["crushtool", "-c", source, "-o", target], check=True, capture_output=True)
    return target.read_bytes()


@pytest.fixture(scope="module")
def compiled(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    """That map, with a weight of OSD 1 that its text rounds."""
    crush = crush_codec.decode(compile_by_crushtool(tmp_path_factory.mktemp("crush"), TEXT))

    def weigh(identifier: int, weight: int) -> int:
        bucket = crush.bucket(identifier)
        if bucket is None:
            return UNEVEN if identifier == 1 else weight
        pairs = zip(bucket.items, bucket.item_weights, strict=True)
        bucket.item_weights = [weigh(item, given) for item, given in pairs]
        bucket.weight = sum(bucket.item_weights)
        return bucket.weight

    for identifier, name in crush.names.items():
        if name.startswith("default"):
            weigh(identifier, 0)
    return crush_codec.encode(crush)


def as_text(compiled: bytes) -> str:
    text = crush_maps.crush_text(compiled)
    assert text is not None
    return text


def edited(compiled: bytes, **edits: Any) -> bytes:
    crush = crush_codec.decode(compiled)
    crush_maps.apply(crush, edits)
    return crush_codec.encode(crush)


def test_a_map_comes_back_bit_by_bit(compiled: bytes) -> None:
    crush = crush_codec.decode(compiled)
    assert crush_codec.encode(crush) == compiled
    assert crush.rules[1] is None
    sizes = (3, 4) if ceph_release() == 16 else (1, 100)  # later ones ignore those of the text
    assert crush.rules[2] == Rule(2, 3, *sizes, [(9, 5, 0), (1, -1, 0), (3, 0, 0), (4, 0, 0)])
    assert crush.tunables["choose_total_tries"] == 50


def without_classes(alg: str) -> str:
    text = TEXT.replace("alg straw2", f"alg {alg}").replace(" class hdd", "")
    text = "".join(
        line for line in text.splitlines(True) if " class ssd" not in line and "id -1" not in line
    ).replace("root default {", "root default {\n    id -1")
    return text.replace("device 0", "device 1 osd.1\ndevice 0")


@pytest.mark.parametrize("alg", ["uniform", "list", "tree", "straw", "straw2"])
def test_buckets_of_every_algorithm_come_back(tmp_path: Path, alg: str) -> None:
    compiled = compile_by_crushtool(tmp_path, without_classes(alg))
    assert crush_codec.encode(crush_codec.decode(compiled)) == compiled
    assert f"alg {alg}" in as_text(compiled)


@pytest.mark.parametrize("broken", [b"", b"\0" * 40, b"x" * 400])
def test_what_is_no_map_is_refused(broken: bytes, compiled: bytes) -> None:
    with pytest.raises(NotACrushMap):
        crush_codec.decode(broken)
    with pytest.raises(NotACrushMap):
        crush_codec.decode(compiled[: len(compiled) // 3])


def test_a_new_rule_changes_nothing_else(compiled: bytes) -> None:
    steps = [[8, 100, 0], [12, 1, 0], [1, -4, 0], [6, -1, 1], [4, 0, 0]]
    rule = {"id": None, "name": "new", "type": 1, "steps": steps}
    changed = edited(compiled, rule=rule)
    added = set(as_text(changed).splitlines()) - set(as_text(compiled).splitlines())
    assert added == {
        "rule new {",
        "\tid 1",
        "\tstep set_choose_tries 100",
        "\tstep set_chooseleaf_vary_r 1",
        "\tstep take r",
        "\tstep chooseleaf firstn -1 type host",
    }
    crush = crush_codec.decode(changed)
    del crush.rule_names[1]
    crush.rules[1] = None
    assert crush_codec.encode(crush) == compiled
    # Carried out once more, as after a crash, it is the same rule.
    assert edited(changed, rule=rule) == changed


def test_a_rule_is_changed_in_its_place(compiled: bytes) -> None:
    changed = crush_codec.decode(edited(compiled, rule={"id": 2, "max_size": 9, "name": "3rd"}))
    before = crush_codec.decode(compiled).rules[2]
    assert before is not None
    assert changed.rules[2] == Rule(2, 3, before.min_size, 9, before.steps)
    assert changed.rule_names == {0: "first", 2: "3rd"}


@pytest.mark.parametrize(
    ("rule", "code"),
    [
        ({"id": None, "name": "first", "type": 3, "steps": []}, errno.EEXIST),
        ({"id": None, "name": "new", "place": 2, "steps": []}, errno.EEXIST),
        ({"id": None, "name": "new", "place": 256, "steps": []}, errno.ENOSPC),
        ({"id": None, "steps": []}, errno.EINVAL),
        ({"id": None, "name": "new", "steps": [[1, -99, 0]]}, errno.ENOENT),
        ({"id": 1, "max_size": 3}, errno.ENOENT),
        ({"id": 0, "name": "third"}, errno.EEXIST),
    ],
)
def test_a_rule_that_cannot_be_is_refused(compiled: bytes, rule: dict[str, Any], code: int) -> None:
    with pytest.raises(CommandError) as caught:
        edited(compiled, rule=rule)
    assert caught.value.code == code


def test_a_bucket_changes_its_type_together_with_its_shadows(compiled: bytes) -> None:
    changed = crush_codec.decode(edited(compiled, bucket_type={"id": -2, "type": 2}))
    kinds = {changed.names[b.id]: b.type for b in changed.buckets if b is not None}
    assert {kinds[name] for name in ("a", "a~hdd", "a~ssd")} == {2}
    assert kinds["b"] == kinds["b~hdd"] == 1


def test_tunables_are_set_one_by_one(compiled: bytes) -> None:
    changed = edited(compiled, tunables={"choose_total_tries": 99, "chooseleaf_vary_r": 4})
    text = as_text(compiled).replace("choose_total_tries 50", "choose_total_tries 99")
    assert as_text(changed) == text.replace("vary_r 1", "vary_r 4")
    with pytest.raises(CommandError):
        edited(compiled, tunables={"nosuch": 1})


def test_the_text_of_a_map_makes_that_map_again(compiled: bytes) -> None:
    assert crush_maps.compile_text(as_text(compiled), compiled) == compiled


def with_uneven_weights(text: str) -> str:
    uneven = f"{UNEVEN / 0x10000:.12f}"
    for osd in ("osd.0", "osd.1"):
        text = text.replace(f"{osd} weight 1.000", f"{osd} weight {uneven}")
    return text.replace("UNEVEN", uneven)


@pytest.mark.parametrize("alg", ["uniform", "list", "tree", "straw", "straw2"])
def test_a_text_that_is_put_back_changes_no_weight_of_old_buckets(tmp_path: Path, alg: str) -> None:
    compiled = compile_by_crushtool(tmp_path, with_uneven_weights(without_classes(alg)))
    bucket = crush_codec.decode(compiled).bucket(-2)
    assert bucket is not None
    assert bucket.item_weights == [UNEVEN, UNEVEN]
    assert crush_maps.compile_text(as_text(compiled), compiled) == compiled
    with_rule = as_text(edited(compiled, **NEW))
    added = crush_codec.decode(crush_maps.compile_text(with_rule, compiled))
    assert added.buckets == crush_codec.decode(compiled).buckets


def test_nor_one_of_a_weight_set_which_the_balancer_makes(tmp_path: Path) -> None:
    weights = "[ UNEVEN 2.000 ]\n [ 1.000 UNEVEN ]"
    sets = f"{{\n bucket_id -2\n weight_set [\n {weights}\n ]\n }}"
    text = f"{TEXT}choose_args 18446744073709551615 {{\n {sets}\n}}\n"
    compiled = compile_by_crushtool(tmp_path, with_uneven_weights(text))
    assert crush_maps.compile_text(as_text(compiled), compiled) == compiled
    changed = re.sub(r"2\.0+ ]", "3.000 ]", as_text(compiled))
    crush = crush_codec.decode(crush_maps.compile_text(changed, compiled))
    first = crush_codec.weight_sets(crush)[-1, -2, 0]
    assert struct.unpack_from("<II", crush.rest, first) == (UNEVEN, 3 * 0x10000)


def test_only_weights_that_were_edited_change(compiled: bytes) -> None:
    text = as_text(compiled).replace("item osd.0 weight 1.000", "item osd.0 weight 1.500")
    assert "item osd.1 weight 0.188" in text
    host = crush_codec.decode(crush_maps.compile_text(text, compiled)).bucket(-2)
    assert host is not None
    assert host.item_weights == [0x18000, UNEVEN]
    assert host.weight == 0x18000 + UNEVEN


@pytest.mark.parametrize(
    ("text", "line", "words"),
    [
        ("hello", 1, "parse error at 'hello'"),
        (TEXT.replace("alg straw2", "alg lost"), None, "unknown bucket alg 'lost'"),
        (TEXT.replace("take default\n", "take nosuch\n"), None, "item 'nosuch' not defined"),
        ("\n", None, "no bucket"),
        (TEXT.replace("id 2\n", "id 300\n"), None, "the id of a rule may be 255 at most"),
    ],
)
def test_what_crushtool_says_is_passed_on(
    compiled: bytes, text: str, line: int | None, words: str
) -> None:
    with pytest.raises(crush_maps.BadText) as caught:
        crush_maps.compile_text(text, compiled)
    assert caught.value.line == line
    assert words in caught.value.message
    assert "/tmp" not in caught.value.message


def test_an_edit_of_what_has_only_a_name_or_lacks_one_is_refused(compiled: bytes) -> None:
    crush = crush_codec.decode(compiled)
    crush.rule_names[9] = "lost"
    del crush.names[-2]
    for edit in ({"rule": {"name": "lost"}}, {"bucket_type": {"id": -2, "type": 2}}):
        with pytest.raises(CommandError):
            crush_maps.apply(crush, edit)


@pytest.mark.parametrize(
    ("alg", "rest", "words"),
    [(crush_codec.TREE, b"\0", "no room for 2 items"), (crush_codec.STRAW2, b"\xff" * 8, "65536")],
)
def test_weights_that_do_not_fit_their_bucket_are_refused(
    compiled: bytes, alg: int, rest: bytes, words: str
) -> None:
    crush = crush_codec.decode(compiled)
    crush.buckets[1] = crush_codec.Bucket(-2, 1, alg, 0, 0, [0, 1], rest)
    with pytest.raises(NotACrushMap, match=words):
        crush_maps._keep_exact_weights(crush, crush, 3)


def test_a_weight_set_of_another_length_than_its_bucket_is_left_alone(tmp_path: Path) -> None:
    sets = "choose_args 1 {\n {\n bucket_id -3\n weight_set [\n [ 1.0 ]\n ]\n }\n}\n"
    crush = crush_codec.decode(compile_by_crushtool(tmp_path, TEXT + sets))
    assert (1, -3, 0) in crush_codec.weight_sets(crush)
    crush.buckets[2] = crush.buckets[1]
    assert (1, -3, 0) not in crush_codec.weight_sets(crush)


class Mon:
    """Monitors whose map is changed by somebody else between our reading and writing, `rivals`
    times. Scripted, because real ones cannot be made to do that at the right moment."""

    tools = OF_HOST

    def __init__(self, compiled: bytes, rivals: int = 0) -> None:
        self.version, self.compiled, self.rivals = 5, compiled, rivals

    def raw(
        self, request: Mapping[str, Any], inbuf: bytes = b"", target: Any = None
    ) -> tuple[int, bytes, str]:
        if request["prefix"] == "osd getcrushmap":
            return 0, self.compiled, str(self.version)
        if self.rivals:
            self.rivals -= 1
            self.version += 1
            self.compiled = edited(self.compiled, tunables={"choose_total_tries": self.version})
        if request["prior_version"] != self.version:
            words = f"prior_version {request['prior_version']} != crush version {self.version}"
            return -errno.EPERM, b"", words
        self.version, self.compiled = self.version + 1, inbuf
        return 0, b"", str(self.version)


NEW = {"rule": {"id": None, "name": "new", "type": 1, "steps": [[1, -1, 0], [4, 0, 0]]}}


def test_an_edit_is_made_again_on_what_others_have_changed_meanwhile(compiled: bytes) -> None:
    mon: Any = Mon(compiled, rivals=3)
    code, out, _ = crush_maps.COMMANDS["calamari crush edit"](mon, NEW)
    assert (code, json.loads(out)) == (0, {"rule_id": 1, "crush_version": 9})
    assert crush_codec.decode(mon.compiled).tunables["choose_total_tries"] == 8
    assert crush_maps.COMMANDS["calamari crush edit"](mon, NEW)[0] == 0
    assert mon.version == 9, "the second time there is nothing to do"


def test_an_edit_gives_up_in_the_monitors_words(compiled: bytes) -> None:
    mon: Any = Mon(compiled, rivals=1000)
    code, _, said = crush_maps.COMMANDS["calamari crush edit"](mon, NEW)
    assert code == -errno.EPERM
    assert "prior_version" in said


def test_a_text_never_overwrites_a_newer_map(compiled: bytes) -> None:
    text = as_text(edited(compiled, **NEW))
    mon: Any = Mon(compiled)
    stale = {"text": text, "prior_version": 4}
    code, _, said = crush_maps.COMMANDS["calamari crush text"](mon, stale)
    assert code == -errno.ESTALE
    assert "version 5, not 4" in said
    assert mon.compiled == compiled
    present = {"text": text, "prior_version": 5}
    assert crush_maps.COMMANDS["calamari crush text"](mon, present)[0] == 0
    assert as_text(mon.compiled) == text
    # The same request once more: it is done already.
    assert crush_maps.COMMANDS["calamari crush text"](mon, present)[0] == 0
    assert mon.version == 6


def test_a_text_is_checked_without_a_change(compiled: bytes, tmp_path: Path) -> None:
    mon: Any = Mon(compiled)
    checked = crush_maps.check_text(mon, as_text(compiled))
    digest = crush_maps.text_digest(as_text(compiled))
    assert [rule["rule_id"] for rule in checked.pop("crush")["rules"]] == [0, 2]
    assert checked == {"ok": True, "version": 5, "digest": digest, "rules": [0, 2]}
    told = crush_maps.check_text(mon, "hello")
    assert told == {"ok": False, "message": "line 1: parse error at 'hello'", "line": 1}
    assert mon.version == 5
