"""`calamari-ctl sso`: test the settings of single sign-on."""

from __future__ import annotations

import argparse

from .common import AddCommand


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    pass
