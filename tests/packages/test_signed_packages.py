"""The bundled client comes only from an index that Debian has signed."""

from __future__ import annotations

import shutil

import pytest

from tools.archive import debian
from tools.archive.commands import BuildFailed

pytestmark = pytest.mark.thorough


@pytest.mark.skipif(not shutil.which("apt-get"), reason="It needs apt")
def test_an_unsigned_mirror_is_refused_even_if_the_machine_allows_such(tmp_path, monkeypatch):
    suite = tmp_path / "mirror/dists" / debian.SUITE
    suite.mkdir(parents=True)
    (suite / "Release").write_text(f"Codename: {debian.SUITE}\nComponents: main\n")
    (tmp_path / "lax.conf").write_text('Acquire::AllowInsecureRepositories "true";')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "lax.conf"))
    monkeypatch.setenv(debian.MIRROR_VARIABLE, f"file:{tmp_path}/mirror")
    with pytest.raises(BuildFailed, match="is not signed"):
        debian.fetch(tmp_path / "place", ["ceph-common"], ["base-files"])
