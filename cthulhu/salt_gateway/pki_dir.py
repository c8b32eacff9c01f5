"""`python -m salt_gateway.pki_dir MASTER_CONFIG` prints where salt-master keeps its keys."""

from __future__ import annotations

import sys

import salt.config

if __name__ == "__main__":
    print(salt.config.master_config(sys.argv[1])["pki_dir"])
