"""The metrics store: carbon's configuration, retention, reading and sending (docs/metrics.md)."""
