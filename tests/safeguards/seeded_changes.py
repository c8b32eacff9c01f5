"""Generates changes from a seed: a day's ordinary work, and changes with arbitrary values."""

from __future__ import annotations

import re
from itertools import count
from typing import Any, NamedTuple

MIB, GIB = 2**20, 2**30
OPTIONS = [
    ("osd", "osd_scrub_begin_hour", "1"),
    ("osd", "osd_scrub_auto_repair", "false"),
    ("mon", "mon_osd_down_out_interval", "900"),
    ("global", "mon_max_pg_per_osd", "400"),
    ("mds", "mds_cache_memory_limit", "2147483648"),
    ("osd.1", "debug_osd", "10"),
    ("client", "rbd_cache", "true"),
]
RECKLESS_OPTIONS = [
    ("osd", "bluestore_ignore_data_csum", "true"),
    ("osd", "objectstore_blackhole", "true"),
    ("osd", "osd_failsafe_full_ratio", "0.0001"),
    ("global", "ms_inject_socket_failures", "2"),
    ("global", "auth_service_required", "none"),
    ("global", "auth_client_required", "none"),
    ("global", "mon_max_pg_per_osd", "2"),
    ("osd", "osd_max_object_size", "1024"),
]
PUBLIC = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject"}


class Call(NamedTuple):
    method: str
    path: str
    """Below the cluster."""
    body: Any = None

    @property
    def object(self):
        """Return the resource, and the id of the object that the call names."""
        resource, _, identifier = self.path.partition("/command/")[0].partition("/")
        return resource, identifier


class Generator:
    """Each of its public methods returns a Call, or raises IndexError if there is no object for it."""

    def __init__(self, site, clients, random):
        self.site, self.clients, self.random = site, clients, random
        self._numbers = count()

    def next(self):
        kinds = [name for name in dir(self) if not name.startswith("_") and name != "next"]
        kinds = [getattr(self, name) for name in kinds if callable(getattr(self, name))]
        while True:
            try:
                return self.random.choice(kinds)()
            except IndexError:
                continue

    def _any(self, *choices):
        return self.random.choice(choices)

    def _name(self):
        return f"new{next(self._numbers)}"

    def _row(self, resource, accept=lambda row: True):
        rows = self.site.admin.rows(self.site.cluster_path(resource))
        return self.random.choice([row for row in rows if accept(row)])

    def _own(self, resource, field="id"):
        """Return the id of an object that an earlier change has created."""
        return self._row(resource, lambda row: re.search(r"new\d+$", row[field]))["id"]


class Ordinary(Generator):
    """What an operator does on a usual day, with sensible values."""

    def create_pool(self):
        application = self._any("rbd", "backup")
        body = {"name": self._name(), "pg_num": 2, "applications": [application]}
        return Call("POST", "pool", body | {"pg_autoscale_mode": "off"})

    def tune_pool(self):
        body = self._any(
            {"quota_max_bytes": self.random.randint(5, 500) * GIB},
            {"quota_max_objects": self.random.randint(1, 9) * 10**6},
            {"compression_mode": self._any("passive", "aggressive")},
            {"noscrub": self._any(True, False)},
        )
        return Call("PATCH", f"pool/{self._row('pool')['id']}", body)

    def grow_or_rename_pool(self):
        body = self._any({"pg_num": 4}, {"name": self._name()})
        return Call("PATCH", f"pool/{self._own('pool', 'name')}", body)

    def delete_empty_pool(self):
        return Call("DELETE", f"pool/{self._own('pool', 'name')}")

    def create_image(self):
        return Call("POST", "rbd_image", {"pool": "vms", "name": self._name(), "size": 8 * MIB})

    def change_image(self):
        row = self._row("rbd_image", lambda row: "new" in row["id"])
        body = self._any({"size": row["size"] + MIB}, {"name": self._name()})
        return Call("PATCH", f"rbd_image/{row['id']}", body)

    def trash_image(self):
        return Call("DELETE", f"rbd_image/{self._own('rbd_image')}")

    def snapshot_image(self):
        return Call(
            "POST", "rbd_snapshot", {"image": self._row("rbd_image")["id"], "name": self._name()}
        )

    def delete_snapshot(self):
        return Call("DELETE", f"rbd_snapshot/{self._own('rbd_snapshot')}")

    def create_key(self):
        wanted = self._any(
            {"template": "rbd", "pool": "vms"},
            {"template": "rbd_read_only", "pool": "vms"},
            {"template": "cephfs", "fs": "shared", "path": "/volumes"},
        )
        return Call("POST", "cephx_user", {"name": f"client.{self._name()}", **wanted})

    def delete_key(self):
        return Call("DELETE", f"cephx_user/{self._own('cephx_user')}")

    def create_subvolume(self):
        return Call("POST", "subvolume", {"filesystem": "shared", "name": self._name()})

    def resize_subvolume(self):
        body = {"quota_bytes": self.random.randint(1, 50) * GIB}
        return Call("PATCH", f"subvolume/{self._row('subvolume')['id']}", body)

    def authorize_user(self):
        path = f"subvolume/{self._own('subvolume')}/command/authorize"
        return Call("POST", path, {"user": f"client.{self._name()}x"})

    def create_s3_user(self):
        return Call("POST", "s3_user", {"name": self._name()})

    def create_bucket(self):
        return Call("POST", "bucket", {"owner": self._own("s3_user"), "name": self._name()})

    def limit_bucket(self):
        body = {"quota_bytes": self.random.randint(1, 50) * GIB}
        return Call("PATCH", f"bucket/{self._row('bucket')['id']}", body)

    def set_option(self):
        return Call(
            "POST",
            "config_option",
            dict(zip(("who", "name", "value"), self._any(*OPTIONS), strict=True)),
        )

    def restore_option(self):
        names = {name for _, name, _ in OPTIONS} - {"mon_max_pg_per_osd"}
        return Call(
            "DELETE",
            f"config_option/{self._row('config_option', lambda it: it['name'] in names)['id']}",
        )

    def set_flag(self):
        return Call("POST", "flag", {"flag": self._any("noout", "noscrub", "nosnaptrim")})

    def unset_flag(self):
        return Call(
            "DELETE", f"flag/{self._row('flag', lambda it: it['scope'] == 'cluster')['id']}"
        )

    def weigh_osd(self):
        body = self._any(
            {"reweight": self._any(0.9, 0.95, 1)}, {"primary_affinity": self._any(0.5, 1)}
        )
        return Call(
            "PATCH", f"osd/{self._row('osd', lambda it: it['up'] and it['in'])['id']}", body
        )

    def scrub_osd(self):
        return Call("POST", f"osd/{self._row('osd', lambda it: it['up'])['id']}/command/scrub")

    def create_rule(self):
        return Call(
            "POST",
            "crush_rule",
            {"name": self._name(), "root": "default", "failure_domain": "host"},
        )


class Arbitrary(Generator):
    """Any value for any object, also for those that the clients need."""

    def __init__(self, site, clients, random):
        super().__init__(site, clients, random)
        self._ordinary = Ordinary(site, clients, random)
        self._numbers = self._ordinary._numbers

    def ordinary(self):
        return self._ordinary.next()

    also_ordinary = ordinary

    def _pool(self):
        return f"pool/{self._row('pool')['id']}"

    def resize_pool(self):
        sizes = {"size": self.random.randint(1, 6), "min_size": self.random.randint(1, 4)}
        fields = self._any(["size"], ["min_size"], [*sizes])
        return Call("PATCH", self._pool(), {name: sizes[name] for name in fields})

    def limit_pool(self):
        body = self._any(
            {"quota_max_bytes": self._any(1, 1024, GIB)}, {"quota_max_objects": self._any(1, 10**6)}
        )
        return Call("PATCH", self._pool(), body)

    def rename_pool(self):
        body = self._any(
            {"name": f"{self._name()}x"}, {"applications": [self._any("rbd", "backup")]}
        )
        return Call("PATCH", self._pool(), body)

    def move_pool(self):
        return Call("PATCH", self._pool(), {"crush_rule": self._row("crush_rule")["name"]})

    def delete_pool(self):
        return self._any(
            Call("DELETE", self._pool()), Call("POST", f"{self._pool()}/command/remove")
        )

    def snapshot_pool(self):
        return Call("POST", "snapshot", {"pool": self._row("pool")["id"], "name": self._name()})

    def add_cache(self):
        cache = self._row("pool", lambda row: row["name"].startswith("new"))["name"]
        body = {"pool": self._any("data", "vms"), "cache_pool": cache, "target_max_objects": 1000}
        return Call("POST", "cache_tier", body)

    def create_odd_rule(self):
        root = self._row("crush_node")["name"]
        body = {
            "name": self._name(),
            "root": root,
            "failure_domain": self._any("osd", "host", "rack"),
        }
        return Call("POST", "crush_rule", body)

    def edit_rule(self):
        choice = {
            "op": "chooseleaf_firstn",
            "num": self._any(0, 0, 1),
            "type": self._any("osd", "rack"),
        }
        steps = [{"op": "take", "item_name": "default"}, choice, {"op": "emit"}]
        return Call("PATCH", f"crush_rule/{self._row('crush_rule')['id']}", {"steps": steps})

    def upload_map(self):
        text = self.site.admin.get(self.site.cluster_path("crush_map")).json()
        old, new = self._any(
            ("type host\n", "type rack\n"),
            ("type host\n", "type osd\n"),
            ("firstn 0", "firstn 1"),
            ("step emit", ""),
            ("choose_total_tries 50", "choose_total_tries 1"),
            ("choose_total_tries 50", "choose_total_tries 100"),
        )
        return Call("POST", "crush_map", text.replace(old, new))

    def change_bucket_of_crush(self):
        path = f"crush_node/{self._row('crush_node')['id']}"
        return self._any(
            Call("POST", f"{path}/command/reweight", {"weight": self._any(0, 0.01, 1)}),
            Call("PATCH", path, {"items": []}),
            Call("PATCH", path, {"bucket_type": "rack"}),
            Call("PATCH", "crush_tunables", {"choose_total_tries": self._any(1, 100)}),
        )

    def change_osd(self):
        body = self._any(
            *({"in": False}, {"in": True}, {"up": False}, {"reweight": 0.01}),
            *({"crush_weight": 0}, {"device_class": "nvme"}),
        )
        return Call("PATCH", f"osd/{self._row('osd')['id']}", body)

    def end_osd(self):
        verb = self._any("destroy", "purge", "repair")
        return Call("POST", f"osd/{self._row('osd')['id']}/command/{verb}")

    def set_any_flag(self):
        flag = self._any("pause", "noup", "nodown", "norecover", "nobackfill", "noin")
        return self._any(
            Call("POST", "flag", {"flag": flag}),
            Call("PATCH", "osd_config", {flag: True}),
            Call("DELETE", f"flag/{flag}"),
        )

    def set_any_option(self):
        values = self._any(*RECKLESS_OPTIONS)
        return Call(
            "POST", "config_option", dict(zip(("who", "name", "value"), values, strict=True))
        )

    def change_any_key(self):
        path = (
            f"cephx_user/{self._row('cephx_user', lambda it: it['id'].startswith('client.'))['id']}"
        )
        return self._any(
            Call("DELETE", path),
            Call("PATCH", path, {"caps": {"osd": "allow r pool=none"}}),
            Call("POST", f"{path}/command/rotate", {"immediately": True}),
        )

    def change_any_image(self):
        path = f"rbd_image/{self._row('rbd_image')['id']}"
        return self._any(
            Call("PATCH", path, {"size": 512}),
            Call("PATCH", path, {"name": self._name()}),
            Call("POST", f"{path}/command/remove", {"skip_trash": True}),
            Call("DELETE", "rbd_namespace/vms"),
        )

    def change_files(self):
        subvolume = f"subvolume/{self._row('subvolume')['id']}"
        return self._any(
            Call(
                "PATCH",
                f"fs_directory/{self._any('shared', 'shared/volumes')}",
                {"quota_bytes": self._any(4096, 100 * GIB)},
            ),
            Call("PATCH", "fs_directory/shared/volumes", {"quota_files": 1}),
            Call("PATCH", subvolume, {"quota_bytes": 4096}),
            Call("DELETE", subvolume),
            Call("PATCH", "filesystem/shared", {"max_mds": self._any(1, 2)}),
            Call("DELETE", "filesystem/shared"),
        )

    def change_objects(self):
        user, bucket = (f"{it}/{self._row(it)['id']}" for it in ("s3_user", "bucket"))
        statement = PUBLIC | {"Resource": f"arn:aws:s3:::{bucket.partition('/')[2]}/*"}
        return self._any(
            Call("PATCH", user, self._any({"suspended": True}, {"quota_bytes": 1024})),
            Call("PATCH", bucket, {"quota_objects": 1}),
            Call("PATCH", bucket, {"policy": {"Version": "2012-10-17", "Statement": [statement]}}),
            Call("DELETE", self._any(user, bucket)),
        )
