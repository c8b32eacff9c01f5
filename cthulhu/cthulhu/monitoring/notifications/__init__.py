"""Notifications of events by mail and webhook (docs/alerts.md)."""
