#!/bin/bash
# Run by packages.sh in a throwaway root: the Python environments of server and agent, made where they
# will run, since they cannot be moved. Nothing of Calamari's own code is in them.
set -euo pipefail
[ -e /etc/dpkg/dpkg.cfg.d/throwaway ] || { echo "this writes to /opt: use make packages" >&2; exit 2; }
cd /opt/calamari
[ -z "${PIP_INDEX_URL:-}" ] || export UV_DEFAULT_INDEX=$PIP_INDEX_URL
tools/install.sh package

agent=/opt/calamari-agent
# It sees the distribution's librados
/usr/bin/python3 -m venv --without-pip --system-site-packages $agent
mapfile -t names < <(cd webapp/calamari_web/bootstrap && /usr/bin/python3 -c 'import needs; print(*needs.MINION_PACKAGES, sep="\n")')
.venv/bin/uv pip install --quiet --python $agent --system-certs --no-deps --compile-bytecode --link-mode copy \
  -c requirements/run.txt salt "${names[@]}"

find . -mindepth 1 -maxdepth 1 ! -name .venv -exec rm -r {} +
rm -rf /root/.cache /var/cache/apt /var/lib/apt/lists/*_*
