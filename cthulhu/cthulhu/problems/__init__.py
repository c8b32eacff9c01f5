"""Problems: what is wrong now, with one entry for each cause (docs/alerts.md).

Every few seconds, a `Look` at each cluster yields signs, each with its objects. For a dead disk:

    osd.3                       objects: osd.3 on node2
    check PG_DEGRADED vms       objects: the pool vms; causes: osd.3

The `Tracker` gives each sign to a problem. The second sign joins the first, because its cause is down.
A sign without such proof is a problem of its own. `work/planned.py` decides what is planned.
"""
