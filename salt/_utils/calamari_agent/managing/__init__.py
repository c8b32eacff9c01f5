"""Daemon and disk management on managed hosts.

Exposed by the Salt module `_modules/ceph_daemon.py` (docs/dev/agent.md); `api.py` lists the
functions. Each can be repeated after a crash, and then completes.
"""
