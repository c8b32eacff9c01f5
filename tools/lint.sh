#!/bin/bash
# ruff (rules and format), mypy --strict, and the import rules.
set -euo pipefail
cd "$(dirname "$0")/.."
export PATH=$PWD/.venv/bin:$PATH
ruff check .
ruff format --check .
# tools/install.sh fills that directory where the environment has a newer NumPy
PYTHONPATH=$PWD/.venv/oldest-numpy mypy api/calamari_api client/calamari_client rest-api/calamari_rest webapp/calamari_web webapp/calamari_ctl cthulhu/cthulhu cthulhu/salt_gateway minion/calamari_agent demo/calamari_demo minion/calamari_diamond demo/calamari_sim minion/mgr minion/lean_salt_minion.py tools/api_reference tools/archive tools/client_reference tools/manual tools/reference_tables tools/generate.py tools/set_version.py
lint-imports
