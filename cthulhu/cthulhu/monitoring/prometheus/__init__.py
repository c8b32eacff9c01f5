"""The series of a cluster under the names of Ceph's own exporter (docs/prometheus.md)."""
