"""BackfillLimit: the options of one OSD that slow its backfills. They are held as one setting."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Mapping

from msgspec.structs import replace

from ...cluster.config_dump import COMMAND, options_in
from ...cluster.view import ClusterView
from ...requests.plan import Command
from ...work.claims import OPTIONS, Claim
from .setting import BaseSetting, Reading

PROFILE = "osd_mclock_profile"
BEST_EFFORT_LIMIT = "osd_mclock_scheduler_background_best_effort_lim"
SLEEP = "osd_recovery_sleep"
OF_PROFILES = "osd_mclock_scheduler_"
"""The beginning of the options to which a built-in profile gives their defaults."""
SECONDS_PER_OBJECT = 0.1
"""The time that a busy disk is taken to need for a backfill's object, to turn a share into a sleep."""
Options = dict[str, str]
"""Values by name. The empty value stands for none."""


class BackfillLimit(BaseSetting, frozen=True, tag="backfill_limit"):
    """It has only one holder, which may change `percent`. Its values are texts like `a=1, b=`."""

    source = None
    is_set_again = False
    osd: int
    name: str
    """BEST_EFFORT_LIMIT under mClock, and SLEEP under wpq."""
    of_profile: tuple[tuple[str, str], ...] = ()
    """The reservations and weights of the OSD's mClock profile, which `custom` has to keep."""
    usual_sleep: float = 0.0
    basis: str = ""
    """It tells the holder whether these two are still right."""
    percent: int = 100
    former: tuple[int, ...] = ()
    """The earlier values of `percent` that Ceph may still have."""

    @property
    def identity(self) -> Hashable:
        return BackfillLimit, self.osd

    @property
    def values(self) -> tuple[str, ...]:
        return tuple(_text(self._options_at(percent)) for percent in (self.percent, *self.former))

    def options(self) -> Options:
        return self._options_at(self.percent)

    def changed_to(self, percent: int, is_written: bool) -> BackfillLimit:
        """Return it with another share. `is_written` says that Ceph has the present one."""
        former = {self.percent} if is_written else {self.percent, *self.former}
        return replace(self, percent=percent, former=tuple(sorted(former)))

    def chosen_by_others(self, before: str, present: str) -> str:
        """Somebody who changes one of the options has not chosen the others. But a value of mClock
        has no effect without the profile `custom`, which needs its reservations."""
        own = {pair for value in self.values for pair in _options(value).items()}
        earlier, found = _options(before), _options(present)
        chosen = {name: it for name, it in found.items() if (name, it) not in own}
        has_new_value = any(it and it != earlier[name] for name, it in chosen.items())
        if has_new_value and found.get(PROFILE) == "custom":
            chosen = {name: it for name, it in found.items() if name != self.name} | chosen
        return _text(earlier | chosen)

    def to_send(self, value: str, reading: Reading) -> str:
        present = _options(reading.value)
        return _text({name: it for name, it in _options(value).items() if present[name] != it})

    def read(self, view: ClusterView) -> Reading:
        return self.read_stored(stored_options(view))

    def read_stored(self, stored: Mapping[str, Options]) -> Reading:
        own = stored.get(f"osd.{self.osd}", {})
        return Reading(_text({name: _shortest(own.get(name, "")) for name in self.options()}))

    def claim(self, name: str) -> Claim:
        return Claim(OPTIONS, f"osd.{self.osd}", self.name)

    def _options_at(self, percent: int) -> Options:
        if self.name == SLEEP:
            sleep = self.usual_sleep + SECONDS_PER_OBJECT * (100 / percent - 1)
            return {SLEEP: f"{round(sleep, 3):g}"}
        return {PROFILE: "custom", **dict(self.of_profile), self.name: f"{percent / 100:g}"}


def stored_options(view: ClusterView) -> dict[str, Options]:
    """Return the options in the monitors' database by section. Raises CalamariError."""
    found = defaultdict[str, Options](dict)
    for option in options_in(view.asker.ask([(COMMAND, {})], resume=False)[0]):
        if not option.mask:
            found[option.section][option.name] = str(option.value)
    return found


def steps_of(writes: Iterable[tuple[BackfillLimit, str]]) -> list[list[Command]]:
    """Return the commands that send these values, in steps whose commands can go in any order.

    An OSD deletes a limit or reservation that changes while its profile is not `custom`.
    """
    first: list[Command] = []
    middle: list[Command] = []
    last: list[Command] = []
    for limit, text in writes:
        for name, value in _options(text).items():
            option = {"who": f"osd.{limit.osd}", "name": name}
            command = ("config set", option | {"value": value}) if value else ("config rm", option)
            if name != PROFILE:
                middle.append(command)
            elif value == "custom":
                first.append(command)
            else:
                last.append(command)
    return [step for step in (first, middle, last) if step]


def _shortest(value: str) -> str:
    """Ceph stores 0.1 as 0.100000."""
    return value.rstrip("0").rstrip(".") if "." in value else value


def _text(options: Options) -> str:
    return ", ".join(f"{name}={value}" for name, value in options.items())


def _options(text: str) -> Options:
    pairs = (pair.partition("=") for pair in text.split(", "))
    return {name: value for name, _, value in pairs}
