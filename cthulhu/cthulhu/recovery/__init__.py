"""Recovery plans (docs/recovery.md).

A plan names two clusters. `keeper` reads both regularly, and `readiness` judges the result. An
operation stores only what was asked for and accepted: each pass derives the next step of every image
from its history in both clusters (`storage/rbd/mirror_pairs.py`), and submits it as a request. So a
pass is right after any crash, and after a change by hand.
"""
