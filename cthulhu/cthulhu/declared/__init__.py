"""Clusters that a document declares (docs/declared-clusters.md). It writes the orchestrator's rows."""
