"""The server side of Calamari's mgr module (`minion/mgr/calamari`, docs/orchestrator.md)."""
