"""What the snapshots of a copy hold. Ceph's containers run this module too, with Python 3.6 or later."""

import time

IN_COMPLETE, IN_INTERRUPTED, NOT_KNOWN, NOWHERE = "complete", "interrupted", "unknown", "nowhere"
"""Which snapshot holds the last complete copy. NOWHERE: it is not known, and the older one is empty."""
OWN_DATA, EARLIER_DATA = "own", "earlier"
"""What the complete mirror snapshot holds while nothing is being copied, unless it is NOT_KNOWN."""
KEPT = "calamari-interrupted-"
"""The name of a snapshot that keeps an interrupted copy begins with this."""
INCOMPLETE = "calamari-incomplete-"
"""A forced promotion puts this before the name of a user's snapshot that was being copied."""
DRILL_SNAPSHOT = "calamari-drill-"
"""The name of a drill's snapshot begins with this."""


def kept_name(seconds: float) -> str:
    """Return the name of a snapshot that is kept at this time. Such names sort by time."""
    return KEPT + time.strftime("%Y%m%d-%H%M%S", time.gmtime(seconds))
