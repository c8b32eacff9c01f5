"""Incidents: when one begins, its evidence, and its suspects (docs/incidents.md)."""
