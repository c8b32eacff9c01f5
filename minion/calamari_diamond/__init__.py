"""Diamond on a Ceph host: collectors, handler and configuration (docs/metrics-internals.md)."""
