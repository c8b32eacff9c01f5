"""Health checks, alerts, notifications, plugins and the archiving of metrics."""
