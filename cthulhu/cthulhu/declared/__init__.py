"""Declared clusters (docs/declared-clusters.md): a cluster spec sets the desired state."""
