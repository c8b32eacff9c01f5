"""The sections of the manual that the API names, as paths below the server's address."""

from __future__ import annotations


def of_risk(code: str) -> str:
    return f"/manual/risks.html#{code}"


def of_check(name: str) -> str:
    """Return the section of a check of the checkup. All checks of plugins share one."""
    is_of_plugin = "." in name
    return f"/manual/findings.html#{'findings-of-plugins' if is_of_plugin else name}"
