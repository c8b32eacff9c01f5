"""Checks the `config` of service and cluster specs against the cluster's own list of options."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from calamari_api.risks import FINDING, Risk

from ...errors import CalamariError, Invalid, listed
from ...rados.configuration.harmful import harm_of
from ...rados.configuration.library import LIBRARY, UnknownOption
from ..engine import Engine
from ..snapshot import ClusterSnapshot
from ..specs import ServiceSpec
from ..steps import bootstrap, settings

MAX_NAMED = 10


def check(
    engine: Engine,
    snapshot: ClusterSnapshot,
    specs: Sequence[ServiceSpec],
    config: Mapping[str, Mapping[str, str]] | None = None,
) -> list[str]:
    """Returns notes on the options that cannot be checked now. Those are not refused: a spec may
    be needed to create or repair the cluster. `config` is by section. Raises Invalid."""
    given = list(_not_yet_set(snapshot, specs, config or {}))
    names = [name for _, name, _ in given]
    if not given:
        return []
    if bootstrap.is_due(snapshot):
        return [_note(names, "The cluster does not exist yet")]
    later = []
    try:
        cluster = engine.cluster_of(snapshot.fsid)
        cluster.require_contact()
        LIBRARY.options(cluster.view, names)  # in one query
        for field, name, value in given:
            try:
                LIBRARY.checked(cluster.view, name, value)
            except Invalid as error:
                if not (isinstance(error, UnknownOption) and snapshot.cluster.upgrade):
                    raise Invalid(error.detail, field=field) from None
                later.append(name)
    except Invalid:
        raise
    except CalamariError as error:
        return [_note(names, f"The cluster's list of options cannot be read ({error.detail})")]
    return [_note(later, "Unknown to the version that runs before the upgrade")] if later else []


def risks_without_maps(options: Iterable[tuple[str, object]]) -> list[Risk]:
    """Return what the checkup's `harmful_option` would find in these names and values. It stands in
    for the guard, which needs a cluster that has reported."""
    given = ((re.sub("[ -]", "_", name), settings.as_text(it).strip()) for name, it in options)
    harms = [
        f"{name} is {it}, so {harm.effect}" for name, it in given if (harm := harm_of(name, it))
    ]
    detail = f"After this change: {'. '.join(dict.fromkeys(harms))}"
    return [Risk.of(FINDING, detail, ["harmful_option"])] if harms else []


def _not_yet_set(
    snapshot: ClusterSnapshot, specs: Sequence[ServiceSpec], config: Mapping[str, Mapping[str, str]]
) -> Iterator[tuple[str, str, str]]:
    """Field, name and value. What the monitors have accepted needs no check."""
    sections: list[tuple[str, str, Mapping[str, object]]] = [
        (f"config.{who}", who, options) for who, options in config.items()
    ]
    sections += [
        (f"{spec.service_name()}.config", settings.section_of(spec), spec.config)
        for spec in specs
        if spec.config
    ]
    for field, who, options in sections:
        for name, given in options.items():
            value = settings.as_text(given)
            if not settings.is_set(snapshot, who, name, value):
                yield f"{field}.{name}", name, value


def _note(names: list[str], why: str) -> str:
    return (
        f"Not checked: {listed([*dict.fromkeys(names)], MAX_NAMED)}. {why}. If Ceph refuses an"
        " option, the step that sets it fails until you correct the spec"
    )
