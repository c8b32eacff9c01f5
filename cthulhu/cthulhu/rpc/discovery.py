"""Finds the resources, for both sides of the RPC.

A resource is its declaration in `calamari_api.resources` and its backend, the module of the same
name in `cthulhu.resources`; `calamari_rest.resources` has the endpoints that differ from the derived
one. Directories in `[calamari] resource_path` add `cthulhu_resources/<name>.py` and
`rest_resources/<name>.py`. Each process imports only its own side and checks the other by file name.
A duplicate or unpaired module prevents the start.
"""

from __future__ import annotations

import importlib
import importlib.util
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

from calamari_api.catalogue import declarations


class DiscoveryError(Exception):
    """A resource module is missing, duplicate or invalid."""


@dataclass(frozen=True)
class Side:
    """Backends or endpoints: `package` in the source tree, `folder` in each `resource_path`."""

    package: str
    folder: str
    attribute: str
    """What every module must define."""


SERVICE = Side("cthulhu.resources", "cthulhu_resources", "RESOURCE")
REST = Side("calamari_rest.resources", "rest_resources", "FACE")


def find(side: Side, resource_path: Sequence[Path] = ()) -> dict[str, Path]:
    """Resource name to its file. Names that begin with `_` are not resources."""
    found: dict[str, Path] = {}
    own = _package_directory(side.package)
    for directory in (own, *(p / side.folder for p in resource_path)):
        for file in sorted(directory.glob("*.py")):
            name = file.stem
            if name.startswith("_"):
                continue
            if name in found or (directory != own and name in declarations()):
                first = found.get(name, f"calamari_api.resources.{name}")
                raise DiscoveryError(
                    f"The resource {name!r} is defined twice: in {first} and in {file}"
                )
            found[name] = file
    return found


def require_pairs(resource_path: Sequence[Path] = ()) -> None:
    """Raises DiscoveryError unless every backend has an endpoint and vice versa."""
    service, rest = {*find(SERVICE, resource_path)}, {*find(REST, resource_path), *declarations()}
    unpaired = [
        f"the resource {name!r} has no module in {side.package} or <resource_path>/{side.folder}"
        for side, missing in ((REST, service - rest), (SERVICE, rest - service))
        for name in sorted(missing)
    ]
    if unpaired:
        raise DiscoveryError("; ".join(unpaired))


def load(side: Side, resource_path: Sequence[Path] = ()) -> dict[str, object]:
    """Import every module of that side; resource name to its `attribute`."""
    loaded: dict[str, object] = {}
    for name, file in find(side, resource_path).items():
        module = _import(side, name, file)
        try:
            loaded[name] = getattr(module, side.attribute)
        except AttributeError:
            raise DiscoveryError(f"{file} does not define {side.attribute}") from None
    return loaded


def _package_directory(package: str) -> Path:
    spec = importlib.util.find_spec(package)
    if spec is None or not spec.submodule_search_locations:
        raise DiscoveryError(f"The package {package} is not installed")
    return Path(next(iter(spec.submodule_search_locations)))


def _import(side: Side, name: str, file: Path) -> ModuleType:
    if file.parent == _package_directory(side.package):
        return importlib.import_module(f"{side.package}.{name}")
    qualified = f"{side.folder}.{name}"
    if qualified in sys.modules and sys.modules[qualified].__file__ == str(file):
        return sys.modules[qualified]
    # An endpoint imports its row from its backend by name.
    if str(file.parents[1]) not in sys.path:
        sys.path.append(str(file.parents[1]))
    spec = importlib.util.spec_from_file_location(qualified, file)
    if spec is None or spec.loader is None:
        raise DiscoveryError(f"{file} cannot be imported")
    module = importlib.util.module_from_spec(spec)
    sys.modules[qualified] = module
    spec.loader.exec_module(module)
    return module
