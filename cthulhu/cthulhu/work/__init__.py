"""The register of unfinished work, through which features know of each other (docs/work.md).

It runs nothing. Each feature adds a `Source`, which derives `Work` from the feature's own records.
A reservation, for example, claims its host and the cluster's version of Ceph. An upgrade asks

    register.claims(fsid).holder_of(VERSION, besides=own_id)

before each step, and waits while that names the reservation. Whoever decides on such an answer holds
`register.lock(fsid)` until the decision is stored.
"""
