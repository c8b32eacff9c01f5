"""Diamond on a Ceph host: collectors, handler and configuration (docs/dev/metrics-internals.md)."""
