"""Threshold alerts on metrics (docs/alerts.md)."""
