"""A connected cluster with every kind of storage, and a new object of any resource on demand.

Ceph's own tools make the objects where they can, so a fault of one operation hides no other.
"""

from __future__ import annotations

import itertools
import json
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

import rados
import rbd

from calamari_api.risks import CODES
from calamari_demo import ports, storage
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.errors import CommandFailed
from tests.fixtures import nfs
from tests.fixtures.cephfs import mounted, wait_until_served
from tests.fixtures.changes import accepted, carried_out
from tests.fixtures.connected import access_to, bare_server
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import s3_client
from tests.health.test_crash import REPORT

FILESYSTEM, POOL = "shared", "rbd"
PASSWORD = "a long phrase 7"
MODULES = ("nfs", "snap_schedule")


@contextmanager
def furnished(directory: Path, mons: int = 3, is_mounted: bool = True) -> Iterator[Furnished]:
    """The cluster is this test's own: nothing is put back. Without `is_mounted`, its file system has
    no client."""
    band = ports.claim_band(600)
    spec = ClusterSpec(base_port=band.start, mons=mons, mgr_modules=MODULES)
    with ExitStack() as stack:
        stack.callback(band.release)
        stack.callback(CephCluster(directory / "c", spec).destroy)
        ceph = CephCluster.create(directory / "c", spec)
        ceph.add_mds()
        bare = stack.enter_context(bare_server(directory))
        ceph.wait_for_health()
        storage.create_filesystem(ceph, FILESYSTEM)
        gateway = stack.enter_context(storage.gateway(ceph))
        stack.enter_context(nfs.nfs_pool(ceph))
        world = Furnished(Calamari(bare.server, ceph, bare.salt), gateway, directory, stack)
        if is_mounted:
            wait_until_served(world.site, FILESYSTEM)
            world.fs_client = world.new_fs_client()
        yield world


RESERVATION = {"host": "node1", "accept_risks": [*CODES]}


class Furnished:
    """`new_<resource>` makes an object and returns its id; `new_<resource>_to_<command>` one in
    the state that this command needs."""

    def __init__(
        self, site: Calamari, gateway: storage.Gateway, directory: Path, stack: ExitStack
    ) -> None:
        self.site, self.api, self.fsid = site, site.admin, site.fsid
        self._gateway, self._directory, self._stack = gateway, directory, stack
        self._numbers = itertools.count(1)
        self.ceph = stack.enter_context(site.cluster.commands())
        self._rados = stack.enter_context(rados.Rados(conffile=str(site.cluster.conf)))
        self._images = stack.enter_context(self._rados.open_ioctx(POOL))
        self.webhook_url = stack.enter_context(listening(WebServer())).url
        self.watchers: dict[str, str] = {}
        """The address of the client that has an image open."""
        self.profile, self.access = "storage", access_to(site.cluster)
        assert (made := self.api.post("connection", self.access)).status_code == 201, made
        self.wait_until_connected()
        rbd.RBD().mirror_mode_set(self._images, rbd.RBD_MIRROR_MODE_IMAGE)
        self.ceph("osd set", key="noout")
        self.ceph("config set", who="mgr", name="mgr/volumes/snapshot_clone_delay", value="12")
        self.s3_user, self.subvolume = self.new_s3_user(), self.new_subvolume()
        self._s3 = s3_client(gateway.url, self.access_key(self.s3_user), PASSWORD)
        self.fs_client: Any = None

    def use(self, profile: str) -> None:
        """Give the connection a key of this profile."""
        if profile != self.profile:
            self.profile, self.access = profile, access_to(self.site.cluster, profile)
            reply = self.api.patch(f"connection/{self.fsid}", self.access)
            assert (reply.status_code, reply.json().get("profile")) == (200, profile), reply
            self.wait_until_connected()

    def wait_until_connected(self) -> None:
        path = f"connection/{self.fsid}"
        self.site.wait_for(lambda: self.api.get(path).json()["state"] == "connected", 90, 0.3, path)
        self.site.server.wait_for_cluster(self.fsid)

    def name(self) -> str:
        return f"made{next(self._numbers)}"

    def new(self, resource: str, command: str = "") -> Any:
        """None if objects of that resource cannot be made."""
        names = f"new_{resource}_to_{command}", f"new_{resource}"
        return next((getattr(self, it)() for it in names if hasattr(self, it)), None)

    def _create(self, path: str, **body: Any) -> Any:
        reply = self.api.post(path, body)
        assert reply.status_code in (200, 201), reply
        return reply.json()

    def _listed(self, query: str) -> Any:
        path = self.site.cluster_path(query)
        return self.site.wait_for(lambda: self.api.rows(path), 60, 0.5, path)[0]["id"]

    def _carry_out(self, resource: str, **body: Any) -> None:
        carried_out(self.site, self.api.post(self.site.cluster_path(resource), body), 120)

    # RADOS

    def pool_name(self) -> str:
        self.ceph("osd pool create", pool=(name := self.name()), pg_num=1)
        return name

    def _pool_id(self, name: str) -> int:
        return next(it["poolnum"] for it in self.ceph("osd lspools") if it["poolname"] == name)

    def new_pool(self) -> int:
        return self._pool_id(self.pool_name())

    def new_cache_tier(self) -> int:
        self.ceph("osd tier add", pool=self.pool_name(), tierpool=(cache := self.pool_name()))
        return self._pool_id(cache)

    def new_snapshot(self) -> str:
        self.ceph("osd pool mksnap", pool="data", snap=(name := self.name()))
        return str(self._listed(f"snapshot?name={name}"))

    def new_osd(self, rack: str = "") -> int:
        """It has never run."""
        number: int = self.ceph("osd create")["osdid"]
        self.ceph("osd crush add", id=number, weight=0.0, args=[f"rack={rack or self.name()}"])
        return number

    def new_osd_to_scrub(self) -> int:
        return 0

    new_osd_to_deep_scrub = new_osd_to_repair = new_osd_to_scrub

    def _bucket_id(self, name: str) -> int:
        return next(it["id"] for it in self.ceph("osd crush dump")["buckets"] if it["name"] == name)

    def new_crush_node(self) -> int:
        self.ceph("osd crush add-bucket", name=(name := self.name()), type="rack")
        return self._bucket_id(name)

    def new_crush_node_to_reweight(self) -> int:
        self.new_osd(name := self.name())
        return self._bucket_id(name)

    def new_crush_rule(self) -> int:
        name = self.name()
        self.ceph("osd crush rule create-replicated", name=name, root="default", type="host")
        return int(self.ceph("osd crush rule dump", name=name)["rule_id"])

    def new_device_class(self) -> str:
        self.ceph("osd crush class create", **{"class": (name := self.name())})
        return name

    def new_erasure_profile(self) -> str:
        self.ceph("osd erasure-code-profile set", name=(name := self.name()))
        return name

    def new_movement(self) -> str:
        """A cluster has one at a time, so all calls share it. It is paused, and moves nothing."""
        path = self.site.cluster_path("movement")
        if any(row["stage"] == "restoring" for row in self.api.rows(path)):
            self.end_movement()  # a read-only key could cancel it, but not restore the settings
        if all(row["ended_at"] for row in self.api.rows(path)):
            made = self._create(path, kind="balance", continuous=True)
            self._create(f"{path}/{made['id']}/pause")
        return str(self.api.rows(path)[0]["id"])

    def end_movement(self) -> None:
        path = self.site.cluster_path("movement")
        self.api.post(f"{path}/{self.api.rows(path)[0]['id']}/cancel")
        self.site.wait_for(lambda: self.api.rows(path)[0]["ended_at"], 120, 0.5, path)

    def new_host_reservation(self) -> str:
        """It has ended, so it holds no flag while the other calls run."""
        identifier = self.reserve()
        self.end_reservations()
        return identifier

    def reserve(self) -> str:
        return str(self._create(self.site.cluster_path("host_reservation"), **RESERVATION)["id"])

    def end_reservations(self) -> None:
        path = self.site.cluster_path("host_reservation")
        self.api.post(f"{path}/{self.api.rows(path)[0]['id']}/cancel")
        self.site.wait_for(lambda: self.api.rows(path)[0]["ended_at"], 120, 0.5, path)

    def new_flag(self) -> str:
        self.ceph("osd set-group", flags="noout", who=[f"osd.{(number := self.new_osd())}"])
        return f"noout.osd.{number}"

    def new_finding(self) -> str:
        return f"flag_left_on:{self.new_flag()}"

    def new_config_option(self) -> str:
        self.ceph(
            "config set", who=(who := f"client.{self.name()}"), name="ms_tcp_rcvbuf", value="1"
        )
        return f"{who}:ms_tcp_rcvbuf"

    def new_crash(self) -> str:
        name = f"{REPORT['timestamp']}_{uuid.uuid4()}"
        self.ceph("crash post", inbuf=json.dumps(REPORT | {"crash_id": name}).encode())
        return name

    def new_cephx_user(self) -> str:
        self.ceph("auth add", entity=(name := f"client.{self.name()}"), caps=["mon", "allow r"])
        return name

    def new_cephx_user_to_commit_key(self) -> str:
        name = self.new_cephx_user()
        with suppress(CommandFailed):  # pending keys need Ceph 18
            self.ceph("auth get-or-create-pending", entity=name)
        return name

    new_cephx_user_to_discard_key = new_cephx_user_to_commit_key

    # RBD

    def _open(self, image: str) -> Any:
        return rbd.Image(self._images, image.partition("/")[2])

    def new_rbd_image(self) -> str:
        rbd.RBD().create(self._images, name := self.name(), 1 << 22)
        return f"{POOL}/{name}"

    def new_rbd_snapshot(self) -> str:
        with self._open(image := self.new_rbd_image()) as opened:
            opened.create_snap("first")
        return f"{image}@first"

    def new_rbd_clone_tree(self, clone: str = "") -> str:
        with self._open(parent := self.new_rbd_snapshot().partition("@")[0]) as opened:
            opened.protect_snap("first")
        name = parent.partition("/")[2]
        rbd.RBD().clone(self._images, name, "first", self._images, clone or self.name())
        return parent

    def new_rbd_image_to_flatten(self) -> str:
        self.new_rbd_clone_tree(name := self.name())
        return f"{POOL}/{name}"

    def new_rbd_image_to_demote(self) -> str:
        with self._open(image := self.new_rbd_image()) as opened:
            opened.mirror_image_enable(rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT)
        return image

    def new_rbd_image_to_promote(self) -> str:
        with self._open(image := self.new_rbd_image_to_demote()) as opened:
            opened.mirror_image_demote()
        return image

    new_rbd_image_to_disable_mirroring = new_rbd_image_to_mirror_status = new_rbd_image_to_demote
    new_rbd_image_to_resync = new_rbd_image_to_mirror_loss = new_rbd_image_to_promote

    def new_rbd_image_to_blocklist(self) -> str:
        image = self.new_rbd_image()
        client = self._stack.enter_context(rados.Rados(conffile=str(self.site.cluster.conf)))
        pool = self._stack.enter_context(client.open_ioctx(POOL))
        opened = rbd.Image(pool, image.partition("/")[2])
        self._stack.callback(_close, opened)
        self.watchers[image] = next(iter(opened.watchers_list()))["addr"]
        return image

    def new_rbd_trash(self) -> str:
        with self._open(image := self.new_rbd_image()) as opened:
            image_id = opened.id()
        rbd.RBD().trash_move(self._images, image.partition("/")[2])
        return f"{POOL}/{image_id}"

    def new_rbd_namespace(self) -> str:
        rbd.RBD().namespace_create(self._images, name := self.name())
        return f"{POOL}/{name}"

    def new_rbd_schedule(self) -> Any:
        path, image = self.site.cluster_path("rbd_schedule"), self.new_rbd_image()
        return self._create(path, image=image, interval=86400, keep=2)["id"]

    # CephFS and NFS

    def new_filesystem(self) -> str:
        """No MDS is left for it. Beside a clone, that blocks the module volumes of Ceph 20."""
        name = self.name()
        pools = {"metadata": f"cephfs.{name}.meta", "data": f"cephfs.{name}.data"}
        for pool in pools.values():
            self.ceph("osd pool create", pool=pool, pg_num=1)
        self.ceph("fs new", fs_name=name, **pools)
        return name

    def remove_new_filesystems(self) -> None:
        for name in {it["name"] for it in self.ceph("fs ls")} - {FILESYSTEM}:
            self.ceph("fs fail", fs_name=name)
            self.ceph("fs rm", fs_name=name, yes_i_really_mean_it=True)

        def answers() -> bool:
            with suppress(CommandFailed):  # the module may have been mounting one of them
                return bool(self._volumes("subvolume ls"))
            return False

        self.site.wait_for(answers, 360, 1)

    def _volumes(self, words: str, **arguments: str) -> str:
        return str(self.ceph.text(f"fs {words}", vol_name=FILESYSTEM, **arguments))

    def new_subvolume_group(self) -> str:
        self._volumes("subvolumegroup create", group_name=(name := self.name()))
        return f"{FILESYSTEM}/{name}"

    def new_fs_directory(self) -> str:
        return self.new_subvolume_group().replace("/", "/volumes/")

    def new_subvolume(self) -> str:
        self._volumes("subvolume create", sub_name=(name := self.name()))
        return f"{FILESYSTEM}/_nogroup/{name}"

    def new_subvolume_snapshot(self) -> str:
        name = (subvolume := self.new_subvolume()).rpartition("/")[2]
        self._volumes("subvolume snapshot create", sub_name=name, snap_name="first")
        return f"{subvolume}/first"

    def new_subvolume_to_cancel_clone(self) -> str:
        """It is pending for 12 s. Cancelling it blocks the module volumes until they are over."""
        source, name = self.new_subvolume_snapshot().split("/")[2], self.name()
        names = {"sub_name": source, "snap_name": "first", "target_sub_name": name}
        self._volumes("subvolume snapshot clone", **names)
        return f"{FILESYSTEM}/_nogroup/{name}"

    def new_subvolume_to_deauthorize(self) -> str:
        """Its user has its name."""
        name = (subvolume := self.new_subvolume()).rpartition("/")[2]
        tenant = f"calamari:{subvolume}"
        self._volumes("subvolume authorize", sub_name=name, auth_id=name, tenant_id=tenant)
        return subvolume

    def new_fs_client(self) -> Any:
        root = self._volumes("subvolume getpath", sub_name=self.subvolume.rpartition("/")[2])
        place = self._directory / self.name()
        self._stack.enter_context(mounted(self.site.cluster, FILESYSTEM, place, root.strip()))
        return self._listed(f"fs_client?mount_point={place}")

    def new_fs_schedule(self) -> str:
        directory = self.new_fs_directory()
        daily = {"every": 1, "unit": "days", "keep_last": 3}
        path = directory.removeprefix(FILESYSTEM)
        self._carry_out("fs_schedule", filesystem=FILESYSTEM, path=path, **daily)
        return directory

    def new_nfs_export(self) -> Any:
        pseudo_path = f"/{self.name()}"
        self._carry_out(
            "nfs_export",
            pseudo_path=pseudo_path,
            subvolume=self.subvolume,
            clients=["192.0.2.0/24"],
        )
        return self._listed(f"nfs_export?pseudo_path={pseudo_path}")

    # S3

    def access_key(self, user: str) -> str:
        return user.upper().ljust(20, "X")

    def new_s3_user(self) -> str:
        name = self.name()
        keys = f"--access-key={self.access_key(name)}", f"--secret-key={PASSWORD}"
        self._gateway.admin("user", "create", f"--uid={name}", f"--display-name={name}", *keys)
        return name

    def new_s3_user_to_remove_subuser(self) -> str:
        """Its subuser has its name."""
        name = self.new_s3_user()
        self._gateway.admin("subuser", "create", f"--uid={name}", f"--subuser={name}:{name}")
        return name

    def new_bucket(self) -> str:
        self._s3.create_bucket(Bucket=(name := self.name()))
        return name

    # Calamari's own

    def new_request(self) -> str:
        path = self.site.cluster_path("async_command")
        identifier = accepted(self.api.post(path, {"command": "fsid"}))
        self.site.wait_for_request(identifier)
        return identifier

    def new_alert_rule(self) -> Any:
        rule = {"scope": "osd", "measure": "fill", "threshold": 0.9}
        return self._create("alert_rule", name=self.name(), **rule)["id"]

    def new_notification_target(self) -> Any:
        target = {"kind": "webhook", "enabled": False, "webhook_url": self.webhook_url}
        return self._create("notification_target", name=self.name(), **target)["id"]

    def new_board(self) -> Any:
        return self._create("metrics/board", name=self.name(), graphs=[])["id"]

    def new_role(self) -> Any:
        return self._create("role", name=self.name(), grants={})["name"]

    def new_user(self) -> Any:
        return self._create("user", username=self.name(), password=PASSWORD)["id"]

    def login(self) -> dict[str, str]:
        return {"username": "admin", "password": self.site.server.password()}

    def new_token(self) -> Any:
        return self._create("auth/token", name=self.name(), **self.login())["id"]


def _close(image: Any) -> None:
    with suppress(rbd.Error):  # it has been blocklisted
        image.close()
