"""Changes a flag or setting of Ceph for as long as somebody needs that, and then restores it.

Work says which settings it needs now, and repeats that as often as it likes:

    holds.keep(fsid, Holder(work_id, user, reason), [Flag(noout), Balancer()])
    holds.why_pending(fsid, work_id)    # empty once Ceph has these values
    holds.release(fsid, work_id)

A flag that a user sets through Calamari is one more holder. `settings` and `backfill_limit` have what
can be held, `hold` the rules, and `keeper` stores the holds and sends their commands. `full_ratio` raises
that ratio for a user, as far as `headroom` allows.
"""
