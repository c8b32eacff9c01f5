"""Runs Diamond's collectors and handlers in one process instead of one process each.

The same configuration files work with the `diamond` program. The differences: collectors that only
read /proc share one thread, and each of ours, which may block, has its own; every point has its
interval's timestamp; the first collection only primes the counters and is not published.
"""

from __future__ import annotations

import importlib
import importlib.util
import logging
import re
import signal
import sys
import threading
import time
from collections.abc import Sequence
from pathlib import Path
from types import ModuleType
from typing import Any

import configobj
from diamond.collector import Collector
from diamond.utils.config import load_config

from calamari_diamond.elapsed import ElapsedRates
from calamari_diamond.settings import listed
from calamari_diamond.windows import Windows

log = logging.getLogger("diamond")

OURS = Path(__file__).resolve().parent / "collectors"
# A failing collector is logged once in this many intervals
WARN_EVERY = 60
# Minimum seconds between the warm-up and the first collection: a shorter rate is noise
LEAST_START = 1.0


class ConfigurationError(Exception):
    """The configuration names something that does not exist."""


class Outlet:
    """Acts as the collectors' handler: sets the timestamp, and forwards to the real ones."""

    def __init__(self, handlers: Sequence[Any]) -> None:
        self._handlers = handlers
        self.stamp: int | None = None

    def _process(self, metric: Any) -> None:
        if self.stamp is None:
            return
        metric.timestamp = self.stamp
        for handler in self._handlers:
            handler._process(metric)

    def _flush(self) -> None:
        for handler in self._handlers:
            handler._flush()


class Lane(threading.Thread):
    """A thread whose collectors run in sequence in each interval."""

    def __init__(
        self,
        name: str,
        collectors: Sequence[Any],
        outlet: Outlet,
        windows: Windows,
        ending: threading.Event,
    ) -> None:
        super().__init__(name=name, daemon=True)
        self._collectors = collectors
        self._outlet = outlet
        self._windows = windows
        self._ending = ending
        self._failures: dict[str, int] = {}
        self.busy_since: float | None = None

    def run(self) -> None:
        self._collect(None)
        started = time.time()
        while True:
            now = time.time()
            stamp, begin = self._windows.next(now)
            if self._ending.wait(begin - now):
                return
            if begin - started >= min(LEAST_START, self._windows.length / 4):
                self._collect(stamp)

    def _collect(self, stamp: int | None) -> None:
        self._outlet.stamp = stamp
        self.busy_since = time.monotonic()
        for collector in self._collectors:
            if self._ending.is_set():
                break
            if (
                stamp is None
                and hasattr(collector, "has_saved_totals")
                and collector.has_saved_totals()
            ):
                continue
            try:
                collector.collect()
            except Exception:
                # One failing collector must not stop the others
                failures = self._failures.get(collector.name, 0)
                self._failures[collector.name] = failures + 1
                if failures % WARN_EVERY == 0:
                    log.exception("%s failed (%d times so far)", collector.name, failures + 1)
        self.busy_since = None
        if stamp is not None:
            self._outlet._flush()


class Runner:
    """The handlers and collectors of one configuration file."""

    def __init__(self, config_file: Path) -> None:
        self._config_file = config_file
        if not config_file.is_file():
            raise ConfigurationError("there is no such file (calamari_diamond.config writes it)")
        self._config = load_config(str(config_file))
        self._ending = threading.Event()
        self.handlers = self._load_handlers()
        self.lanes = self._load_lanes()

    def run(self) -> None:
        """Until `end`; on return all collected points are sent or spooled."""
        for lane in self.lanes:
            lane.start()
        reported: set[str] = set()
        while not self._ending.wait(1.0):
            for lane in self.lanes:
                since = lane.busy_since
                late = since is not None and time.monotonic() - since > 3 * self._interval
                if late and lane.name not in reported:
                    log.error("The collectors of lane %s hang; the others continue", lane.name)
                (reported.add if late else reported.discard)(lane.name)
        for lane in self.lanes:
            lane.join(0.5)
        for handler in self.handlers:
            if hasattr(handler, "close"):
                handler.close()

    def end(self) -> None:
        self._ending.set()

    @property
    def _interval(self) -> float:
        return float(self._config["collectors"]["collectorsDefault"]["interval"])

    # -- loading -------------------- ------------------------------------------------------------

    def _load_handlers(self) -> list[Any]:
        handlers = []
        sections = self._config["handlers"]
        for name in listed(self._config["server"]["handlers"]):
            module, _, class_name = name.rpartition(".")
            settings: dict[str, Any] = dict(sections.get("handlersDefault", {}))
            settings.update(sections.get(class_name, {}))
            try:
                handlers.append(getattr(importlib.import_module(module), class_name)(settings))
            except (ImportError, AttributeError) as error:
                raise ConfigurationError(f"There is no handler {name}: {error}") from error
        return handlers

    def _load_lanes(self) -> list[Lane]:
        windows = Windows(
            self._interval, self._config["collectors"]["collectorsDefault"]["hostname"]
        )
        paths = [Path(path) for path in listed(self._config["server"]["collectors_path"])]
        stock: list[Any] = []
        lanes: list[Lane] = []
        for section, settings in self._config["collectors"].items():
            if not isinstance(settings, dict) or not settings.get("enabled", False):
                continue
            cls, ours = load_collector(section.split()[0], [OURS, *paths])
            outlet = Outlet(self.handlers)
            if ours:
                one = self._make(cls, section, outlet)
                lanes.append(Lane(section, [one], outlet, windows, self._ending))
            else:
                stock.append(type(section.split()[0], (ElapsedRates, cls), {}))
        if stock:
            outlet = Outlet(self.handlers)
            made = [self._make(cls, cls.__name__, outlet) for cls in stock]
            lanes.append(Lane("host", made, outlet, windows, self._ending))
        return lanes

    def _make(self, cls: Any, name: str, outlet: Outlet) -> Any:
        return cls(name=name, configfile=str(self._config_file), handlers=[outlet])


def load_collector(name: str, places: Sequence[Path]) -> tuple[Any, bool]:
    """The class `name` from the files below `places`, and whether it is ours. ConfigurationError.

    Only its own file is imported: Diamond has 143 collectors, each with imports of its own.
    """
    pattern = re.compile(rf"^class {re.escape(name)}\b", re.MULTILINE)
    for place in places:
        for path in sorted(place.rglob("*.py")):
            if path.parent.name != "test" and pattern.search(path.read_text(errors="replace")):
                cls = getattr(_import_file(path), name, None)
                if isinstance(cls, type) and issubclass(cls, Collector):
                    return cls, OURS in path.parents
    raise ConfigurationError(f"There is no collector {name} in {', '.join(map(str, places))}")


def _import_file(path: Path) -> ModuleType:
    # Prefixed, to avoid a clash with a package of the same name
    name = f"diamond_collectors.{path.stem}"
    spec = importlib.util.spec_from_file_location(name, path)
    if spec is None or spec.loader is None:
        raise ConfigurationError(f"{path} is not a Python file")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def run(config_file: Path) -> int:
    """Run until SIGTERM or SIGINT; returns the exit status."""
    logging.basicConfig(
        level=logging.INFO, stream=sys.stderr, format="%(asctime)s %(levelname)s %(message)s"
    )
    try:
        runner = Runner(config_file)
    except (ConfigurationError, configobj.ConfigObjError, OSError, KeyError) as error:
        print(f"calamari_diamond: {config_file}: {error}", file=sys.stderr)
        return 1
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: runner.end())
    log.info("Collecting for %s", ", ".join(lane.name for lane in runner.lanes))
    runner.run()
    return 0
