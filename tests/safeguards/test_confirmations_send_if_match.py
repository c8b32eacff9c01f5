"""Both command lines against a real cluster that changes while they wait for an answer."""

from __future__ import annotations

import json
import os
import pty
import re
import subprocess
import sys
import uuid
from contextlib import suppress

import pytest

from calamari_client import BadSettings, Client, PreconditionFailed
from calamari_demo.server import ADMIN
from tests.fixtures.images import MIB

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


class Terminal:
    def __init__(self, argv, environment):
        self._master, slave = pty.openpty()
        self._process = subprocess.Popen(
            argv, stdin=slave, stdout=slave, stderr=slave, env=environment
        )
        os.close(slave)
        self.text = ""

    def until(self, words=None):
        """Without `words`, until the program ends."""
        with suppress(OSError):
            while words is None or words not in self.text:
                self.text += os.read(self._master, 4096).decode()
        assert (words or "") in self.text
        return self.text

    def finish(self, answer=""):
        os.write(self._master, f"{answer}\n".encode())
        self.until()
        os.close(self._master)
        return self._process.wait()


@pytest.fixture(scope="module")
def token(calamari):
    account = {"username": ADMIN, "password": calamari.server.password()}
    return calamari.client().post("auth/token", account).json()["token"]


@pytest.fixture(params=["calamari_client", "calamari_ctl.main"])
def program(request, calamari, token):
    """Makes the arguments and the environment of a command line."""
    login = {"CALAMARI_URL": calamari.url, "CALAMARI_TOKEN": token}
    environment = {**os.environ, **calamari.server.environment(), **login}
    start = sys.executable, "-m", request.param
    return lambda *words: ([*start, *words, "--cluster", calamari.fsid], environment)


def script(argv, environment):
    return subprocess.run(argv, env=environment, input="", capture_output=True, text=True)


def test_a_confirmed_shrink_does_not_cut_another_image(program, images):
    name = uuid.uuid4().hex
    image = images.create(name, size="64M")
    images.shown(image, timeout=30)
    shrink = "rbd", "resize", image, "--size=6 MB", "--allow-shrink"
    assert "Not confirmed" in script(*program(*shrink, "--ask")).stderr
    terminal = Terminal(*program(*shrink, "--ask"))
    assert "size: 64 MiB" in terminal.until("[y/N]")
    images.rbd("rm", image)
    images.create(name, size="8M")
    assert terminal.finish("y") == 1
    assert "size has changed from 64 MiB to 8 MiB" in terminal.text
    assert images.rbd("info", image, "--format=json")["size"] == 8 * MIB

    (tag,) = re.findall('etag: (?:W/)?"(.*)"', script(*program("rbd", "show", image)).stdout)
    assert script(*program(*shrink, "--if-match", tag)).returncode == 0
    stale = script(*program("rbd", "remove", image, "--if-match", tag, "--format=json"))
    assert "precondition_failed" in stale.stdout
    assert images.rbd("info", image, "--format=json")["size"] == 6 * MIB


def test_a_sentence_deletes_only_the_bucket_that_it_was_shown_for(program, s3):
    name = uuid.uuid4().hex
    s3.create("s3_user", name)
    owner = s3.client(name)

    def fill():
        owner.create_bucket(Bucket=name)
        owner.put_object(Bucket=name, Key="a", Body=b"data")

    fill()
    remove = program("s3", "bucket", "remove", name)
    assert "add --if-match" in script(*remove).stderr
    terminal = Terminal(*remove)
    (sentence,) = re.findall("confirm with: (.*)\r", terminal.until("Type that sentence"))
    owner.delete_object(Bucket=name, Key="a")
    owner.delete_bucket(Bucket=name)
    fill()
    assert terminal.finish(sentence) == 1
    assert "instance has changed" in terminal.text
    assert owner.get_object(Bucket=name, Key="a")["Body"].read() == b"data"
    assert Terminal(*remove).finish(sentence) == 0
    assert owner.list_buckets()["Buckets"] == []


def test_all_risks_are_shown_before_the_question(program, s3, tmp_path):
    name, file = uuid.uuid4().hex, tmp_path / "policy.json"
    s3.create("s3_user", name)
    s3.create("bucket", name, owner=name)
    s3.client(name).put_object(Bucket=name, Key="a", Body=bytes(5000))
    rule = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject"}
    statement = rule | {"Resource": f"arn:aws:s3:::{name}/*"}
    file.write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    change = "s3", "bucket", "update", name, f"--policy={file}", "--quota=1K"
    asked = Terminal(*program(*change, "--ask"))
    assert "Risk wider_access: The policy allows everybody" in asked.until("[y/N]")
    assert "Risk io_blocked: " in asked.text
    assert asked.finish("n") == 1
    assert s3.row("bucket", name)["policy"] is None
    assert Terminal(*program(*change, "--ask")).finish("y\ny") == 0
    assert s3.row("bucket", name)["policy"]


def test_a_python_program_passes_the_etag_that_it_has_read(calamari, images, token):
    image = images.create("python")
    images.shown(image, timeout=30)
    api, path = Client(calamari.url, token), images.path("rbd_image", image)
    tag = api.send("GET", path).etag
    assert api.patch(path, {"size": 32 * MIB}, if_match=tag).changed
    with pytest.raises(PreconditionFailed):
        api.delete(path, if_match=tag)
    with pytest.raises(BadSettings):
        api.delete(path, if_match="")
