"""From four empty hosts and conf/lab.yaml to storage that real clients use, as in the tutorial."""

from __future__ import annotations

import re
import sys
import time

import pytest

from calamari_demo import processes
from calamari_demo.rack.initial_cluster import LAB
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.deployed import Deployed
from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(900)]

ENTERS = re.compile("calamari_demo|mktemp")
"""The lines that the test stands for."""
UPLOAD = """
import boto3
s3 = boto3.client("s3")
s3.put_object(Bucket="photos", Key="by-boto3", Body=b"picture")
print(s3.get_object(Bucket="photos", Key="by-boto3")["Body"].read().decode())
"""


def commands_of(heading, page="docs/tutorial.md"):
    section = (REPOSITORY / page).read_text().partition(f"## {heading}\n")[2]
    return "\n".join(re.findall(r"```sh\n(.*?)```", section.partition("\n## ")[0], re.DOTALL))


def test_clients_use_block_file_and_object_storage_with_what_calamari_hands_out(new_path, tmp_path):
    with own_rack(new_path("own")) as managed:
        rack, began = managed.rack, time.monotonic()
        managed.server.ctl("apply", "-f", str(LAB), "--accept-risk", "formats_disks")
        lab = Deployed(managed)
        lab.wait_until(lambda: lab.declared()["state"] == "Ready", lab.declared, 600)
        ready = time.monotonic() - began

        def client(script, **environment):
            words = [sys.executable, "-m", "calamari_demo.rack", "--dir", str(rack.directory)]
            words += ["client", "env", "-C", str(tmp_path), "unshare", "--mount", "bash", "-c"]
            environment |= {
                "CALAMARI_CONFIG": str(managed.config),
                "PATH": f"{sys.prefix}/bin:/usr/bin:/usr/sbin",
                "HOME": str(tmp_path),
                "NO_PROXY": "*",
                "no_proxy": "*",
                **processes.marks(rack.directory, "client"),
            }
            return processes.run(
                [*words, script], check=False, timeout=240, environment=environment
            )

        script = commands_of("5. Use the storage")
        script = "\n".join(line for line in script.splitlines() if not ENTERS.search(line))
        done = client(script)
        told = done.stdout + done.stderr
        assert "Disk quota exceeded" in done.stderr, told
        assert "Hello from CephFS" in done.stdout, told
        assert re.search(r"18 +s3://photos/hello.txt", done.stdout), told
        assert (tmp_path / "s3cfg").stat().st_mode & 0o777 == 0o600
        assert "Images are identical" in done.stdout, told
        shown = lab.admin.post(lab.path("s3_key"), {"user": "backup"}).json()
        (tmp_path / "aws").write_text(shown["aws"])
        (tmp_path / "upload.py").write_text(UPLOAD)
        done = client("python upload.py", AWS_CONFIG_FILE="aws", AWS_EC2_METADATA_DISABLED="true")
        assert done.stdout == "picture\n", done.stderr
        used = time.monotonic() - began

        assert "Nothing to do" in managed.server.ctl("apply", "-f", str(LAB), "--dry-run").stdout
        assert lab.declared()["drift"] == []
        # The agent adds the MDS cap for this itself
        assert [row["path"] for row in lab.get("fs_directory?parent=home")] == ["/volumes"]
        assert lab.get("subvolume/home/_nogroup/projects/deletion")["clients"]
        failed = [row for row in lab.get("request?page_size=200")["results"] if row["error"]]
        print(f"Ready after {ready:.0f} s, used by all clients after {used:.0f} s")
        assert [row["error_message"] for row in failed] == []
