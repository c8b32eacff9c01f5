"""Answers whether I/O goes on (docs/work.md#will-io-go-on).

An OSD counts only if it is up, and its host is neither reserved nor in maintenance. `pg_availability`
counts the replicas where the PGs are now, and where they are moving to. For a change after which CRUSH
places them again, `worst_case` counts what is left in any placement that the pool's rule allows.

`guard` asks both for the commands of a request. The admission check of the orchestrator asks for
daemons that are to stop, and adds the rules for monitors, managers and gateways.

`guard` also gives its rules the `change`: the map before a plan, and the one that `map_after` derives.
`never_clean`, `redundancy` and `blocked_io` are such rules.
"""
