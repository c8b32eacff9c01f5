#!/bin/bash
# Write requirements/*.txt, with hashes, from requirements/*.in, and look for known vulnerabilities.
# Arguments are those of `uv pip compile`; without any, what is locked keeps its version.
set -euo pipefail
cd "$(dirname "$0")/../requirements"
export PATH=$PWD/../.venv/bin:$PATH GRAPHITE_NO_PREFIX=True

lock() {
  uv pip compile --quiet --universal --python-version 3.11 --generate-hashes --no-annotate \
    --custom-compile-command 'make lock' "$1.in" --output-file "$1.txt" "${@:2}"
}
lock build "$@"
lock node "$@"
lock manual "$@"
PYTHONPATH=$PWD/../tools/old_setups lock as-is --no-deps --no-build-isolation "$@"
lock run -c build.txt "$@"
# These are installed together with run.txt, and do not repeat it
mapfile -t known < <(sed -n 's/^\([a-z0-9-]*\)==.*/--no-emit-package=\1/p' run.txt)
lock ldap -c run.txt "${known[@]}" "$@"
lock test -c run.txt "${known[@]}" "$@"
# --strict: an index without advisories must not look like a clean result
pip-audit --strict --disable-pip --progress-spinner off -r run.txt -r ldap.txt -r as-is.txt
