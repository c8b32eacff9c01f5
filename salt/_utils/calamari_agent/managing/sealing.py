"""Opens secrets that were sealed for this minion (`protocol/sealing.py`)."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..protocol.sealing import SEALED, unseal_with


def unseal(sealed: str, private_key: Path) -> dict[str, str]:
    """Raises AgentError (`sealed_for_another`)."""
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    return unseal_with(sealed, load_pem_private_key(private_key.read_bytes(), None))


def opened_argument(argument: Any, pki_dir: Path) -> Any:
    """A job's argument, whether it was sealed or not. Raises as `unseal`."""
    if isinstance(argument, Mapping) and SEALED in argument:
        return json.loads(unseal(argument[SEALED], pki_dir / "minion.pem")["json"])
    return argument
