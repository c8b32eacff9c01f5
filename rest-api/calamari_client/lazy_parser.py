"""A parser that adds its arguments only when it is used. Of 200 commands, a run uses one."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from functools import partial
from typing import Any


class LazyParser(argparse.ArgumentParser):
    def __init__(self, **options: Any) -> None:
        self._pending: list[Callable[[], object]] = []
        super().__init__(**options)

    def add_argument(self, *names: str, **options: Any) -> Any:
        self._pending.append(partial(super().add_argument, *names, **options))

    def filled(self) -> LazyParser:
        while self._pending:
            self._pending.pop(0)()
        return self

    def parse_known_args(self, args: Any = None, namespace: Any = None) -> Any:
        self.filled()
        return super().parse_known_args(args, namespace)
