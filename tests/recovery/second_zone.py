"""A real realm with the master zone `berlin` in one site, and the zone `munich` in another."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from calamari_demo.storage import PG_NUM, RGW, RGW_CAPS, Gateway
from tests.fixtures.storage import s3_client
from tests.fixtures.two_sites import Site

ACCESS_KEY, SECRET = "sync", "of-the-zones"
SYNC_KEY = f"--access-key={ACCESS_KEY}", f"--secret={SECRET}"
BUCKET = "photos"
OPTIONS = {
    "rgw_md_log_max_shards": "4",
    "rgw_data_log_num_shards": "4",
    "rgw_data_sync_poll_interval": "2",
    "rgw_meta_sync_poll_interval": "2",
}


@dataclass
class Zones:
    master: Gateway
    second: Gateway

    def put(self, key: str) -> tuple[float, float]:
        """Write an object in the master zone. Return the times before and after that."""
        client = s3_client(self.master.url, "ann", "secret-of-ann")
        began = time.time()
        client.put_object(Bucket=BUCKET, Key=key, Body=b"data")
        return began, time.time()

    def has_copy(self, key: str) -> bool:
        client = s3_client(self.second.url, "ann", "secret-of-ann")
        try:
            client.head_object(Bucket=BUCKET, Key=key)
        except client.exceptions.ClientError:
            return False
        return True


@contextmanager
def second_zone(first: Site, second: Site) -> Iterator[Zones]:
    """Yield the zones, with a user and a bucket. The second zone's gateway has never run."""
    zones = Zones(_gateway(first), _gateway(second))
    master, other = zones.master, zones.second
    try:
        master.admin("realm", "create", "--default")
        master.admin("zonegroup", "create", f"--endpoints={master.url}", "--master", "--default")
        master.admin("zone", "create", f"--endpoints={master.url}", "--master", *SYNC_KEY)
        master.admin("period", "update", "--commit")
        master.admin("user", "create", "--uid=sync", "--display-name=Sync", "--system", *SYNC_KEY)
        ann = "--uid=ann", "--display-name=Ann", "--access-key=ann", "--secret=secret-of-ann"
        master.admin("user", "create", *ann)
        master.start()
        other.admin("realm", "pull", f"--url={master.url}", *SYNC_KEY, "--default")
        other.admin("zone", "create", f"--endpoints={other.url}", *SYNC_KEY)
        other.admin("period", "update", "--commit")
        master.kill()  # sooner than its reload of the period
        master.start()
        s3_client(master.url, "ann", "secret-of-ann").create_bucket(Bucket=BUCKET)
        yield zones
    finally:
        master.kill()
        other.kill()


def _gateway(site: Site) -> Gateway:
    site.ceph.add_key(RGW, RGW_CAPS)
    parts = ("log", "control", "meta", "buckets.index", "buckets.data")
    with site.ceph.commands() as command:
        for pool in (".rgw.root", *(f"{site.name}.rgw.{part}" for part in parts)):
            command("osd pool create", pool=pool, pg_num=PG_NUM, yes_i_really_mean_it=True)
            command("osd pool application enable", pool=pool, app="rgw")
        for name, value in OPTIONS.items():
            command("config set", who="global", name=name, value=value)
    place = "--rgw-realm=earth", "--rgw-zonegroup=europe", f"--rgw-zone={site.name}"
    return Gateway(site.ceph, options=place)
