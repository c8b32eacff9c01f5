"""Pools: validation, commands, warnings and request kinds."""
