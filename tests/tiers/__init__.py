"""Selects tests by their tier, and records their results: tests/README.md."""
