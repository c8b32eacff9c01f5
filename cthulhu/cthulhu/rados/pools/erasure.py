"""Validation of erasure-code profiles, by the rules of Ceph's plugins. The monitors check them too,
but some only when a pool is created from the profile."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from ...cluster.osd_map import OsdMap
from ...cluster.view import ClusterView
from ...errors import NotReady

Errors = dict[str, list[str]]
Parameters = dict[str, Any]

CRUSH = ("crush_root", "crush_failure_domain", "crush_device_class")
NUMBERS = ("k", "m", "l", "c", "d", "w", "packetsize", "stripe_unit")
TEXTS = ("plugin", "technique", "mapping", "layers", "scalar_mds", "crush_locality", "crush_steps")
FIELDS = (*NUMBERS, *TEXTS, *CRUSH)

MAX_CHUNKS = 254
WORD_SIZES = (8, 16, 32)
SCALAR_PLUGINS = ("jerasure", "isa", "shec")
"""The plugins that clay can use as `scalar_mds`."""
RAID6 = ("reed_sol_r6_op", "liberation", "blaum_roth", "liber8tion")
"""Techniques of jerasure that compute exactly two coding chunks."""
OPTIMIZED_STRIPE_UNIT = 4096
JERASURE = ("reed_sol_van", "cauchy_orig", "cauchy_good", *RAID6)


@dataclass(frozen=True)
class Plugin:
    """A plugin's techniques, additional parameters and checks."""

    techniques: tuple[str, ...] = ()
    parameters: tuple[str, ...] = ()
    required: tuple[str, ...] = ("k", "m")
    check: Callable[[Parameters, Errors], None] = field(default=lambda parameters, errors: None)

    @property
    def known(self) -> set[str]:
        common = {"plugin", "stripe_unit", "k", "m", *CRUSH}
        return {*common, *self.parameters, *(["technique"] if self.techniques else [])}


def ceph_name(name: str) -> str:
    """`crush_failure_domain` → `crush-failure-domain`; Ceph writes only those with hyphens."""
    return name.replace("_", "-") if name.startswith("crush_") else name


def default_plugin(view: ClusterView) -> str:
    """What `ceph osd erasure-code-profile set` takes. The profile `default` only tells what that
    was when the cluster was created."""
    try:
        option = str(view.config.get("osd_pool_default_erasure_code_profile", ""))
    except NotReady:
        option = ""
    if found := re.search(r'plugin(?:=|"\s*:\s*")(\w+)', option):  # words, or JSON
        return found[1]
    return str(view.osd_map.erasure_code_profiles.get("default", {}).get("plugin", "jerasure"))


def plugin_for(osd_map: OsdMap, parameters: Parameters, default: str) -> str:
    """For parameters that name none: the default, unless they were written for jerasure and the
    default cannot take them."""
    fits_jerasure = parameters.keys() <= PLUGINS["jerasure"].known and (
        parameters.get("technique") in (None, *JERASURE)
    )
    refused = check_parameters(osd_map, parameters | {"plugin": default})
    return "jerasure" if refused and fits_jerasure else default


def why_not_optimized(osd_map: OsdMap, profile_name: str) -> str | None:
    """Why a pool of this profile cannot have `allow_ec_optimizations`."""
    if not osd_map.is_at_least("tentacle"):
        return (
            "Needs Ceph 20 (tentacle) or later, and require_osd_release of this cluster is "
            f"{osd_map.require_osd_release or 'not known'}"
        )
    profile = osd_map.erasure_code_profiles.get(profile_name, {})
    plugin, technique = profile.get("plugin", "isa"), profile.get("technique", "reed_sol_van")
    if plugin != "isa" and (plugin, technique) != ("jerasure", "reed_sol_van"):
        return f"The profile {profile_name} must have the plugin isa, or jerasure with reed_sol_van"
    unit = str(profile.get("stripe_unit", ""))  # one with a suffix is left to the monitors
    if unit.isdecimal() and int(unit) % OPTIMIZED_STRIPE_UNIT:
        return (
            f"The stripe_unit of the profile {profile_name} must be a multiple of "
            f"{OPTIMIZED_STRIPE_UNIT}"
        )
    return None


def check_parameters(osd_map: OsdMap, parameters: Parameters) -> Errors:
    """What is wrong with a profile's parameters, by field; nulls count as not given."""
    given = {name: value for name, value in parameters.items() if value is not None}
    errors: Errors = {}
    _check_types(given, errors)
    name = given.get("plugin", "jerasure")
    plugin = PLUGINS.get(name) if "plugin" not in errors else None
    if plugin is None:
        errors.setdefault("plugin", [f"Must be one of {', '.join(PLUGINS)}"])
        return errors
    for wrong in sorted(given.keys() - plugin.known):
        errors.setdefault(wrong, [f"The plugin {name} has no such parameter"])
    technique = given.get("technique")
    if plugin.techniques and technique is not None and technique not in plugin.techniques:
        errors.setdefault("technique", [f"Must be one of {', '.join(plugin.techniques)}"])
    for needed in plugin.required:
        if needed not in given:
            errors.setdefault(needed, [f"Required for the plugin {name}"])
    if not errors:
        if "k" in given and given["k"] < 2:
            errors["k"] = ["Must be at least 2"]
        elif given.get("k", 0) + given.get("m", 0) > MAX_CHUNKS:
            errors["m"] = [f"k + m must be at most {MAX_CHUNKS}"]
        else:
            plugin.check(given, errors)
            if name == "clay" and osd_map.is_at_least("tentacle"):
                _clay_of_tentacle(given, errors)
    _check_crush(osd_map, given, errors)
    return errors


def _check_types(given: Parameters, errors: Errors) -> None:
    for name, value in given.items():
        if name in NUMBERS:
            if isinstance(value, bool) or not isinstance(value, int) or not 0 < value < 2**31:
                errors[name] = ["Must be a whole number, at least 1"]
        elif name in FIELDS and not (
            isinstance(value, str) and 0 < len(value) <= 4096 and value.isprintable()
        ):
            errors[name] = ["Must be a non-empty string without control characters"]


def _check_crush(osd_map: OsdMap, given: Parameters, errors: Errors) -> None:
    types = {kind.name for kind in osd_map.crush.types}
    for name in ("crush_failure_domain", "crush_locality"):
        if name not in errors and name in given and given[name] not in types:
            errors[name] = [f"The CRUSH map has no type {given[name]}"]
    buckets = {bucket.name for bucket in osd_map.crush.buckets}
    # A class has a shadow tree, whose buckets are called `default~ssd`.
    classes = {name.partition("~")[2] for name in buckets}
    root, device_class = given.get("crush_root"), given.get("crush_device_class")
    if root and root not in buckets:
        errors.setdefault("crush_root", [f"The CRUSH map has no bucket {root}"])
    if device_class and device_class not in classes:
        errors.setdefault("crush_device_class", [f"No OSD has the device class {device_class}"])


def _jerasure(given: Parameters, errors: Errors) -> None:
    technique = given.get("technique", "reed_sol_van")
    k, m, w = given["k"], given["m"], given.get("w")
    if technique in RAID6 and m != 2:
        errors["m"] = [f"Must be 2 for the technique {technique}"]
    if technique in ("reed_sol_van", "reed_sol_r6_op") and w not in (None, *WORD_SIZES):
        errors["w"] = ["Must be 8, 16 or 32"]
    if technique in ("liberation", "blaum_roth"):
        width = w or 7
        prime = width if technique == "liberation" else width + 1
        if not _is_prime(prime) or width <= 2:
            term = "w" if technique == "liberation" else "w + 1"
            errors["w"] = [f"{term} must be a prime number for the technique {technique}"]
        elif k > width:
            errors["k"] = [f"Must be at most w, {width}"]
    if technique == "liber8tion":
        if w not in (None, 8):
            errors["w"] = ["Must be 8 for the technique liber8tion"]
        if k > 8:
            errors["k"] = ["Must be at most 8 for the technique liber8tion"]
    _check_packets(given, technique, errors)


def _check_packets(given: Parameters, technique: str, errors: Errors) -> None:
    size = given.get("packetsize")
    if size is None:
        return
    if technique.startswith("reed_sol"):
        errors["packetsize"] = [f"The technique {technique} has no packets"]
    elif size % 4:
        errors["packetsize"] = ["Must be a multiple of 4"]


def _isa(given: Parameters, errors: Errors) -> None:
    k, m = given["k"], given["m"]
    if given.get("technique", "reed_sol_van") != "reed_sol_van":
        return
    if k > 32:
        errors["k"] = ["Must be at most 32 for reed_sol_van"]
    elif m > 4:
        errors["m"] = ["Must be at most 4 for reed_sol_van"]
    elif m == 4 and k > 21:
        errors["k"] = ["Must be at most 21 for reed_sol_van with m=4"]


def _lrc(given: Parameters, errors: Errors) -> None:
    short = [name for name in ("k", "m", "l") if name in given]
    long = [name for name in ("mapping", "layers", "crush_steps") if name in given]
    if short and long:
        errors[long[0]] = ["Give either k, m and l, or mapping and layers"]
    elif short:
        for name in ("k", "m", "l"):
            if name not in given:
                errors[name] = ["k, m and l must be given together"]
        if not errors:
            _lrc_groups(given["k"], given["m"], given["l"], errors)
    else:
        for name in ("mapping", "layers"):
            if name not in given:
                errors[name] = ["Required where k, m and l are not given"]


def _lrc_groups(k: int, m: int, locality: int, errors: Errors) -> None:
    if (k + m) % locality:
        errors["l"] = ["k + m must be a multiple of l"]
        return
    groups = (k + m) // locality
    for name, value in (("k", k), ("m", m)):
        if value % groups:
            errors[name] = [f"Must be a multiple of (k + m) / l, {groups}"]


def _shec(given: Parameters, errors: Errors) -> None:
    k, m, c = given["k"], given["m"], given["c"]
    if c > m:
        errors["c"] = ["Must be less than or equal to m"]
    if m > k:
        errors["m"] = ["Must be less than or equal to k"]
    if k > 12:
        errors["k"] = ["Must be at most 12"]
    elif k + m > 20:
        errors["m"] = ["k + m must be at most 20"]
    if given.get("w") not in (None, *WORD_SIZES):
        errors["w"] = ["Must be 8, 16 or 32"]


def _clay(given: Parameters, errors: Errors) -> None:
    k, m, d = given["k"], given["m"], given.get("d")
    if d is not None and not k <= d <= k + m - 1:
        errors["d"] = [f"Must be between {k} and {k + m - 1}"]
    if given.get("scalar_mds", "jerasure") not in SCALAR_PLUGINS:
        errors["scalar_mds"] = [f"Must be one of {', '.join(SCALAR_PLUGINS)}"]


def _clay_of_tentacle(given: Parameters, errors: Errors) -> None:
    k, m = given["k"], given["m"]
    if m < 2:
        errors["m"] = ["Must be at least 2 for the plugin clay in this release of Ceph"]
    elif not k < given.get("d", k + 1) < k + m:
        errors["d"] = [f"Must be between {k + 1} and {k + m - 1}"]


def _is_prime(number: int) -> bool:
    return number > 1 and all(number % factor for factor in range(2, int(number**0.5) + 1))


PLUGINS = {
    "jerasure": Plugin(JERASURE, ("w", "packetsize"), check=_jerasure),
    "isa": Plugin(("reed_sol_van", "cauchy"), check=_isa),
    "lrc": Plugin(
        parameters=("l", "mapping", "layers", "crush_steps", "crush_locality"),
        required=(),
        check=_lrc,
    ),
    "shec": Plugin(("single", "multiple"), ("c", "w"), ("k", "m", "c"), _shec),
    "clay": Plugin(
        (*JERASURE, "cauchy", "single", "multiple"),
        ("d", "scalar_mds"),
        check=_clay,
    ),
}
