"""Selects, runs and records the suites: tests/README.md."""
