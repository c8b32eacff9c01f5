"""The three ways to take a host down on purpose (docs/maintenance.md, docs/patching.md).

maintenance mode  Calamari stops the daemons of a managed host   mode, mode_steps
reservation       somebody else takes any host down              reservation, reserving, returning, grants
rolling reboot    Calamari reserves and reboots managed hosts    series, reboot_plan, rebooting

Each claims its host in the register of work, so that no check counts on the host, and holds `noout` for
its OSDs. `keeper` takes the calls for the last two and runs their passes. These reach a cluster through
`access`, and see its daemons as `daemons` describes them.
"""
