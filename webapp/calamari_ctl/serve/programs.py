"""The processes of a server. They are those of the units in conf/systemd."""

MASTER, CARBON = "salt-master", "carbon-cache"
PROGRAMS: dict[str, tuple[str, ...]] = {
    MASTER: ("salt_gateway.start_master", "--log-file-level=quiet"),
    "salt-gateway": ("salt_gateway",),
    CARBON: ("cthulhu.metrics.carbon_process",),
    "cthulhu": ("cthulhu",),
    "web": ("gunicorn", "-c", "python:calamari_web.gunicorn_conf", "calamari_web.wsgi"),
    "calamari-minion": ("cthulhu.connections.minion_process",),
}
"""The arguments of `python -m` for each, in start order."""
WITH_KEEPALIVES = "salt-gateway", "cthulhu"
WITH_SALT = MASTER, "salt-gateway", "calamari-minion"
"""`calamari serve` forks these, so that they share one copy of Salt. They need no database."""
