"""The files of conf/container and the commands of the manual, as the tests read them."""

from __future__ import annotations

import re
import textwrap
from typing import Any

import yaml

from calamari_ctl.container import SHIPPED as SHIPPED
from calamari_demo.salt_conf import REPOSITORY


def rook_object(kind: str) -> dict[str, Any]:
    documents = yaml.safe_load_all((SHIPPED / "rook.yaml").read_text())
    (found,) = (it for it in documents if it["kind"] == kind)
    return found


def block_with(page: str, words: str) -> str:
    """Return the page's only block of shell commands that has these words."""
    blocks = re.findall(r"```sh\n(.*?) *```", (REPOSITORY / page).read_text(), re.DOTALL)
    (block,) = (block for block in blocks if words in block)
    return textwrap.dedent(block)


def commands(page: str, words: str) -> list[str]:
    """Return the commands of that block."""
    return block_with(page, words).replace("\\\n", "").splitlines()
