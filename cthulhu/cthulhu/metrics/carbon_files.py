"""Generates carbon's configuration files (conf/carbon has them for the default settings)."""

from __future__ import annotations

from dataclasses import dataclass

from ..config import Config
from .storage_classes import AGGREGATIONS, X_FILES_FACTOR, retentions, storage_classes

LOOPBACK = "127.0.0.1"
INSTANCE_STEP = 100
"""Distance between the ports of consecutive carbon-caches behind a relay."""

HEAD = """\
# Written by `calamari-ctl metrics configure` out of calamari.conf: changes are lost when it runs again.
"""

CACHE = """\
DATABASE = whisper
STORAGE_DIR = {storage}
LOCAL_DATA_DIR = {whisper}
CONF_DIR = {conf}
LOG_DIR = {logs}
PID_DIR = {run}
# Whoever starts it: systemd's User=
USER =

# Points in memory: the first of a series takes about 600 bytes, each further one 100. A full cache makes
# senders wait (they spool)
MAX_CACHE_SIZE = {cache_size}
USE_FLOW_CONTROL = True
MAX_UPDATES_PER_SECOND = inf
# Beyond a limit carbon would drop the points of new series. Each host makes 20,000 at most (docs/metrics.md)
MAX_CREATES_PER_MINUTE = inf
CACHE_WRITE_STRATEGY = sorted
MIN_TIMESTAMP_RESOLUTION = 1
# At the end of the process, too, everything is written
MAX_UPDATES_PER_SECOND_ON_SHUTDOWN = inf

WHISPER_AUTOFLUSH = False
WHISPER_FALLOCATE_CREATE = {preallocate}
WHISPER_SPARSE_CREATE = {sparse}
# `calamari-ctl metrics resize` works on files while carbon runs
WHISPER_LOCK_WRITES = True

# Tags would be posted to a graphite-web without a login
ENABLE_TAGS = False
USE_WHITELIST = False
USE_INSECURE_UNPICKLER = False
ENABLE_UDP_LISTENER = False
ENABLE_MANHOLE = False
ENABLE_AMQP = False
# A host that went away without a word keeps no connection
TCP_KEEPALIVE = True
METRIC_CLIENT_IDLE_TIMEOUT = 3600

LOG_UPDATES = False
LOG_CREATES = False
LOG_CACHE_HITS = False
LOG_CACHE_QUEUE_SORTS = False
LOG_LISTENER_CONN_SUCCESS = False
LOG_LISTENER_CONN_LOST = False
# systemd's journal keeps and rotates what it says
ENABLE_LOGROTATION = False
CARBON_METRIC_INTERVAL = {carbon_interval}
CARBON_METRIC_PREFIX = carbon
"""

PORTS = """\
LINE_RECEIVER_INTERFACE = {bind}
LINE_RECEIVER_PORT = {line}
PICKLE_RECEIVER_INTERFACE = {loopback}
PICKLE_RECEIVER_PORT = {pickle}
CACHE_QUERY_INTERFACE = {loopback}
CACHE_QUERY_PORT = {query}
"""

RELAY = """\
# `carbon-c-relay -f relay.conf -q 1000000 -B 256` takes points on {bind}:{line} and gives each series to
# one of the carbon-caches, the same one always, by the hashing that graphite-web knows (carbon_ch).
listen
    type linemode
        {bind}:{line} proto tcp
    ;
cluster caches
    carbon_ch replication 1
{members}
    ;
match *
    send to caches
    stop
    ;
statistics
    submit every {interval} seconds
    prefix with carbon.relays.calamari
    send to caches
    stop
    ;
"""

MAX_CACHE_SIZE = 3_000_000


@dataclass(frozen=True)
class Cache:
    """Where one carbon-cache listens. `instance` is empty for the only one of a server."""

    instance: str
    host: str
    """Spelled as in `carbon_query`: the relay and graphite-web must hash the same text."""
    bind: str
    line: int
    pickle: int
    query: int


def line_port(config: Config) -> int:
    """The port on which this server takes points."""
    return config.carbon_line[1] if config.carbon_line else 2003


def caches(config: Config) -> tuple[Cache, ...]:
    """The carbon-caches of this server: one for each entry of `carbon_query`.

    A single cache listens on `carbon_line`'s port. With several, a relay does, and their line
    receivers listen on loopback 100, 200, … ports above it.
    """
    line = line_port(config)
    hosts = [query_parts(text) for text in config.carbon_query]
    if len(hosts) <= 1:
        host, query, instance = hosts[0] if hosts else (LOOPBACK, line + 4999, "")
        return (Cache(instance or "a", host, config.carbon_bind, line, line + 1, query),)
    found = []
    for number, (host, query, instance) in enumerate(hosts):
        port = line + INSTANCE_STEP * (number + 1)
        found.append(Cache(instance, host, LOOPBACK, port, port + 1, query))
    return tuple(found)


def query_parts(text: str) -> tuple[str, int, str]:
    """`host:port[:instance]` → host, port, instance."""
    address, _, last = text.rpartition(":")
    if last.isdigit():
        return address, int(last), ""
    host, _, port = address.rpartition(":")
    return host, int(port), last


def files(config: Config) -> dict[str, str]:
    """File name → content. `relay.conf` exists only with several caches."""
    members = caches(config)
    content = {
        "carbon.conf": _carbon(config, members),
        "storage-schemas.conf": _schemas(config.metrics_interval),
        "storage-aggregation.conf": _aggregation(),
    }
    if len(members) > 1:
        content["relay.conf"] = _relay(config, members)
    return content


def _carbon(config: Config, members: tuple[Cache, ...]) -> str:
    text = HEAD + "[cache]\n"
    text += CACHE.format(
        storage=config.graphite_path,
        whisper=config.whisper_path,
        conf=config.carbon_config,
        logs=config.log_dir,
        run=config.run_dir,
        cache_size=MAX_CACHE_SIZE,
        preallocate=config.preallocate,
        sparse=not config.preallocate,
        carbon_interval=max(config.metrics_interval, 60),
    )
    if len(members) == 1:
        return text + _ports(members[0])
    return text + "".join(f"\n[cache:{one.instance}]\n{_ports(one)}" for one in members)


def _ports(cache: Cache) -> str:
    return PORTS.format(loopback=LOOPBACK, **vars(cache))


def _schemas(interval: int) -> str:
    text = (
        HEAD
        + "# Each whisper file's size is said with its class. The first pattern that matches counts.\n"
    )
    for one in storage_classes(interval):
        text += f"\n[{one.name}]\n# {one.file_bytes:,} bytes a series\n"
        text += f"pattern = {one.pattern}\nretentions = {retentions(one.archives)}\n"
    return text


def _aggregation() -> str:
    text = HEAD
    for one in AGGREGATIONS:
        text += f"\n[{one.name}]\npattern = {one.pattern}\n"
        text += f"xFilesFactor = {X_FILES_FACTOR:g}\naggregationMethod = {one.method}\n"
    return text


def _relay(config: Config, members: tuple[Cache, ...]) -> str:
    line = line_port(config)
    lines = [f"        {one.host}:{one.line}={one.instance} proto tcp" for one in members]
    return HEAD + RELAY.format(
        bind=f"[{config.carbon_bind}]" if ":" in config.carbon_bind else config.carbon_bind,
        line=line,
        members="\n".join(lines),
        interval=max(config.metrics_interval, 60),
    )
