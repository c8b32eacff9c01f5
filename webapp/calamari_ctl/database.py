"""`calamari-ctl database move`: from SQLite to PostgreSQL."""

from __future__ import annotations

import argparse

from .common import AddCommand


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    pass
