"""The orchestrator's operations, each with its validation. REST, `ceph orch` and calamari-ctl only
parse, authorize and format (tests/orchestrator/test_entry_points_agree.py)."""
