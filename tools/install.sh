#!/bin/bash
# Install what this machine lacks to run Calamari's demo (`run`), the demo on simulated hosts
# (`hosts`), the tests (`test`), the benchmarks (`bench`), or a server (`server`).
#
#   tools/install.sh run|hosts|test|bench|server
#
# Debian packages (as root), the virtual environment .venv with the locked versions of requirements/,
# and the build of the user interface and the manual. Each part leaves a stamp: a second run takes a moment.
# `server` (docs/install.md) also installs the systemd units and the configuration.
# `cli`, `serve`, `wheel` and `test-fast` are for those targets of make. They work on any Linux with Python 3.11
# or newer, without root or a compiler. They prefer that of .python-version; CALAMARI_BASE_PYTHON chooses another.
# The other kinds use Debian's Python, the only one for which Debian builds Ceph's bindings.
# `package` is for tools/debian/: a server's environment alone.
# `libraries`, `node` and `manual` are layers of conf/container/Containerfile: that environment without Calamari's
# own code, what builds the user interface, and the build of the manual.
set -euo pipefail
cd "$(dirname "$0")/.."
. tools/apt.sh

kind=${1:-run}
case $kind in
  cli | serve | wheel | test-fast) on_any_linux=yes ;;
  run | hosts | test | bench | server | package | libraries | node | manual) on_any_linux= ;;
  *) echo "usage: $0 run|hosts|test|bench|server" >&2; exit 2 ;;
esac
venv=$PWD/.venv
export PATH=$venv/bin:$PATH
system_python=/usr/bin/python3
python=$system_python
ui=webapp/ui
# as `engines` in package.json
node_needed=26

say() { printf '==> %s\n' "$*"; }
trap wait EXIT
die() { printf 'install: %s\n' "$*" >&2; exit 1; }

# -- Debian packages ------------------------------------------------------------------------------
for_python=(python3-venv python3-dev gcc libc6-dev libldap-dev libsasl2-dev)
packages=(libcairo2 fonts-dejavu-core)
[[ $kind = server || $kind = package ]] || packages+=(ceph-mon ceph-mgr ceph-osd ceph-common ceph-mgr-modules-core
  python3-rados python3-ceph-argparse)
# `systemctl reload calamari-web` runs /bin/kill
case $kind in server | test) packages+=(procps) ;; esac
# For connections. ceph-base has crushtool and osdmaptool.
[ "$kind" != server ] || packages+=(python3-rados ceph-common ceph-base)
case $kind in hosts | test) packages+=(udev iproute2 rbd-mirror nfs-ganesha nfs-ganesha-ceph nfs-ganesha-rgw
  nfs-ganesha-rados-grace) ;; esac
case $kind in hosts | test | bench) packages+=(ceph-mds radosgw) ;; esac
# The clients of the tutorial
case $kind in hosts | test) packages+=(qemu-utils qemu-block-extra ceph-fuse fuse3 libnfs-utils s3cmd) ;; esac
# A package of its own from Debian 13 on
case $kind in hosts | test) grep -qs '^12' /etc/debian_version || packages+=(ceph-volume) ;; esac
[ "$kind" != test ] || packages+=(chromium-headless-shell postgresql carbon-c-relay systemd-container mmdebstrap
  keepalived slapd nginx prometheus-alertmanager curl jq nftables libfaketime python3-apt e2fsprogs)
[ "$kind" != bench ] || packages+=(chromium)
# `calamari serve` itself names the packages of Ceph that it lacks
[ -z "$on_any_linux" ] || for_python=() packages=()

# Exit unless this machine has dpkg, and a Python that is new enough or yet to be installed.
require_debian() {
  local subject problem
  if ! command -v dpkg-query >/dev/null; then
    problem="This machine has no dpkg."
  elif [ -x $system_python ] && ! $system_python -Ic 'import sys; sys.exit(sys.version_info < (3, 11))'; then
    problem="This machine's $system_python is older than 3.11."
  else
    return 0
  fi
  case $kind in
    run | hosts) subject="the demo needs" ;;
    test | bench) subject="tests and benchmarks with real daemons need" ;;
    *) subject="this kind of installation needs" ;;
  esac
  die "$subject Debian 12 or 13. $problem
'make serve', 'make wheel' and 'make test-fast' work on any Linux with Python 3.11 or newer."
}

# The demo and the tests run their own services. The files that keep those of the packages from starting
# exist only during the command: they must not affect another apt for which we wait.
without_services() (
  policy=/usr/sbin/policy-rc.d no_cluster=/etc/postgresql-common/createcluster.d/calamari.conf made=()
  trap 'rm -f -- "${made[@]}"' EXIT
  if [ ! -e $policy ]; then
    made+=("$policy")
    printf '#!/bin/sh\nexit 101\n' >$policy
    chmod 755 $policy
  fi
  if [ ! -e $no_cluster ]; then
    made+=("$no_cluster")
    mkdir -p "${no_cluster%/*}"
    echo 'create_main_cluster = false' >$no_cluster
  fi
  "$@"
)

updated=
install_packages() {
  local missing=() package
  for package; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  [ "$(id -u)" = 0 ] || die "these Debian packages are missing: ${missing[*]}
Run this as root, or install them: apt-get install --no-install-recommends ${missing[*]}"
  say "Installing Debian packages: ${missing[*]}"
  export DEBIAN_FRONTEND=noninteractive
  [ -n "$updated" ] || when_apt_is_free apt-get update -qq
  updated=yes
  when_apt_is_free without_services apt-get install -y -q --no-install-recommends -o Dpkg::Use-Pty=0 "${missing[@]}"
}

# Its osdmaptool judges the model of CRUSH (tests/movement). Where this fails, those tests try again.
fetch_ceph_20() {
  [ "$(id -u)" = 0 ] && [ ! -e /var/cache/calamari/forky/suite ] || return 0
  say "Fetching Ceph 20"
  tools/newer-ceph.sh forky /var/cache/calamari/forky >/dev/null || say "Ceph 20 could not be fetched"
}

# -- the virtual environment ----------------------------------------------------------------------
# The path counts, too: an environment cannot be moved
stamp_of() { (echo "$venv"; "$python" -V; cat "$@") | sha256sum; }

# Print the file that an interpreter really is, behind links, shims and virtual environments.
real_python() { "$1" -Ic 'import os, sys; print(os.path.realpath(sys.executable))' 2>/dev/null; }

die_without_network() {
  local message="$1 cannot be reached. This step needs a network, a proxy (https_proxy) or a mirror ($2)."
  case $kind in
    cli | serve | wheel) message+=$'\n'"On a machine without a network, use the archive: see docs/serve.md." ;;
  esac
  die "$message"
}

# Run `pip install`. Without a network, pip itself would conclude that the package does not exist.
pip_install() {
  local output
  ! output=$("$venv/bin/python" -m pip install --disable-pip-version-check --quiet "$@" 2>&1) || return 0
  if grep -m1 -E 'connection broken by|[Ff]ailed to connect|connection-(failed|timeout)' <<<"$output" >&2; then
    die_without_network "The index of Python packages" PIP_INDEX_URL
  fi
  die "pip has failed:"$'\n'"$output"
}

# `make serve` may run on Python 3.15 while `make run` asks for the system's. A process that uses the
# environment has mapped its compiled modules.
remove_venv_of_another_python() {
  local users
  # A server in a container, or outside the root that builds the packages, has the same path
  [ -e "$venv" ] || return 0
  users=$(grep -lsF "$(realpath -m "$venv")/lib/" /proc/[0-9]*/maps | sed 's/[^0-9]//g') || true
  [ -z "$users" ] || die "This target needs $python, so it would have to replace $venv, which is in use.
If 'make serve' runs from this clone, stop it first, or use another clone. The processes are: ${users//$'\n'/ }."
  rm -rf "$venv"
}

make_venv() {
  local stamp=$venv/.stamp-build want
  want=$(stamp_of requirements/build.txt)
  python=$(real_python "$python")
  [ "$(real_python "$venv/bin/python")" = "$python" ] || remove_venv_of_another_python
  if [ -x "$venv/bin/uv" ] && [ "$(cat "$stamp" 2>/dev/null)" = "$want" ]; then return; fi
  if ! "$venv/bin/python" -c 'import pip' 2>/dev/null || ! grep -qF "$venv" "$venv/pyvenv.cfg"; then
    say "Creating the virtual environment .venv with $python"
    rm -rf "$venv"
    "$python" -m venv "$venv"
  fi
  pip_install --no-compile -r requirements/build.txt
  printf '%s' "$want" >"$stamp"
}

# uv ignores pip's settings. If it fails because of that (a mirror, a certificate), pip takes over.
install_locked() {
  local index how=(--no-deps --require-hashes)
  index=${PIP_INDEX_URL:-$("$venv/bin/python" -m pip config get global.index-url 2>/dev/null || true)}
  # otherwise carbon and graphite-web put themselves into /opt/graphite
  export GRAPHITE_NO_PREFIX=True
  [ -z "$index" ] || export UV_DEFAULT_INDEX=$index
  uv pip install --quiet --python "$venv" --system-certs --link-mode copy "${how[@]}" "$@" ||
    pip_install "${how[@]}" "$@"
}

fill_venv() {
  local locks=(-r requirements/run.txt -r requirements/ldap.txt) stamp=$venv/.stamp-$kind want
  if [ -n "$on_any_linux" ]; then
    # python-ldap and timelib need a compiler. Salt uses timelib only if it is there, for dates in words
    sed '/^timelib==/,/[^\\]$/d' requirements/run.txt >"$venv/serve.txt"
    locks=(-r "$venv/serve.txt")
  fi
  case $kind in test | test-fast | bench) locks+=(-r requirements/test.txt) ;; esac
  want=$(stamp_of requirements/*.txt)
  [ "$(cat "$stamp" 2>/dev/null)" != "$want" ] || return 0
  say "Installing the locked Python packages of requirements/"
  # A server's processes may not write there, and would compile at each start
  case $kind in server | package | libraries) export UV_COMPILE_BYTECODE=1 ;; esac
  install_locked "${locks[@]}"
  PYTHONPATH=$PWD/tools/old_setups install_locked --no-build-isolation -r requirements/as-is.txt
  [ "$kind" != test-fast ] || install_oldest_numpy
  printf '%s' "$want" >"$stamp"
}

# For tools/lint.sh: mypy checks the code as Python 3.11, and misreads the types of a later Python's NumPy.
install_oldest_numpy() {
  "$venv/bin/python" -c 'import sys; sys.exit(sys.version_info < (3, 15))' || return 0
  sed -n '/^numpy==.* </,/[^\\]$/{s/;.*/\\/;p}' requirements/run.txt >"$venv/oldest-numpy.txt"
  rm -rf "$venv/oldest-numpy"
  install_locked --target "$venv/oldest-numpy" --python-version 3.11 --only-binary :all: -r "$venv/oldest-numpy.txt"
}

# Simulated hosts and guests see this tree through overlays, and each would compile the same modules.
compile_for_tests() {
  local stamp=$venv/.stamp-compiled
  [ ! "$stamp" -nt "$venv/.stamp-test" ] || return 0
  "$venv/bin/python" -W ignore -m compileall -qq -j 0 api client cthulhu demo minion rest-api salt \
    webapp/calamari_* "$venv"/lib/python3*/site-packages/{django,gevent,salt,tornado} || true
  touch "$stamp"
}

# -- the user interface ---------------------------------------------------------------------------
node_is_new_enough() {
  local version
  command -v npm >/dev/null && version=$(node --version 2>/dev/null) || return 1
  printf '%s\n%s\n' "$node_needed" "${version#v}" | sort -C -V
}

# Those of the present directory's lock file. Not `npm ci`: it refuses a lock file made where the
# registry lacked an optional package for some other platform. The locked versions and hashes hold.
install_node_modules() {
  local lock output
  lock=$(sha256sum package-lock.json)
  [ "$(cat node_modules/.stamp 2>/dev/null)" != "$lock" ] || return 0
  if ! output=$(npm install --no-save --no-audit --no-fund --loglevel=error 2>&1); then
    if grep -m1 -E 'ENOTFOUND|EAI_AGAIN|ENETUNREACH|ECONNREFUSED|ETIMEDOUT' <<<"$output" >&2; then
      die_without_network "The registry of npm" npm_config_registry
    fi
    die "npm has failed:"$'\n'"$output"
  fi
  printf '%s' "$lock" >node_modules/.stamp
}

install_node() {
  ! node_is_new_enough || return 0
  say "Installing Node.js (this machine has none, or one older than $node_needed)"
  install_locked -r requirements/node.txt
  hash -r
  node_is_new_enough || die "Node.js $node_needed or newer is needed to build $ui"
}

build_ui() {
  [ -f $ui/package.json ] || return 0
  local stamp=$ui/dist/.stamp want
  want=$( (git ls-files -co --exclude-standard $ui 2>/dev/null | sort | grep -v "^$ui/tests/" ||
    find $ui -type f -not -path '*/node_modules/*' -not -path '*/dist/*' | sort) |
    tr '\n' '\0' | xargs -0 cat -- 2>/dev/null | sha256sum)
  if [ -d $ui/dist ] && [ "$(cat $stamp 2>/dev/null)" = "$want" ]; then return; fi
  say "Building the user interface"
  (
    cd $ui
    install_node_modules
    npm run --silent bundle
  )
  printf '%s' "$want" >$stamp
}

# It has a directory of its own, because Django REST framework would use Markdown if it could import it.
generator=$venv/manual-generator
install_generator() {
  local want
  want=$(stamp_of requirements/manual.txt)
  [ "$(cat "$generator/.stamp" 2>/dev/null)" != "$want" ] || return 0
  rm -rf "$generator"
  install_locked --target "$generator" -r requirements/manual.txt
  printf '%s' "$want" >"$generator/.stamp"
}

# The manual lies inside the UI's build, so that whatever ships the UI ships it too.
build_manual() {
  local stamp=$ui/dist/manual/.stamp want
  want=$(find docs CHANGELOG.md conf/lab.yaml requirements/manual.txt tools/manual -type f -not -name '*.pyc' \
    -exec sha256sum {} + | sort | sha256sum)
  [ "$(cat $stamp 2>/dev/null)" != "$want" ] || return 0
  say "Building the manual"
  install_generator
  PYTHONPATH=$generator "$venv/bin/python" -m tools.manual $ui/dist
  printf '%s' "$want" >$stamp
}

install_node_tool() {
  (
    cd "$1"
    install_node_modules
  )
}

if [ -n "$on_any_linux" ]; then
  . tools/prerequisites.sh
  check_prerequisites
  # With its five retries, pip waits for minutes behind a firewall that drops packets
  export PIP_RETRIES=${PIP_RETRIES:-1}
else
  require_debian
fi
case $kind in
  libraries) install_packages "${for_python[@]}"; make_venv; fill_venv; exit ;;
  wheel) make_venv; exit ;;
  cli | test-fast)
    make_venv
    fill_venv
    exec "$venv/bin/python" tools/link_packages.py "$kind"
    ;;
  node) install_node; install_node_tool $ui; exit ;;
  manual) build_manual; exit ;;
esac
if [ "$kind" = server ]; then
  [ "$(id -u)" = 0 ] || die "a server is installed by root"
  [ "$PWD" = /opt/calamari ] || die "systemd's units expect this repository in /opt/calamari, not in $PWD"
fi
# Without root, list all missing packages at once
[ "$(id -u)" = 0 ] || install_packages "${for_python[@]}" "${packages[@]}"
install_packages "${for_python[@]}"
# Python's packages, the web UI and Ceph are fetched and built in parallel
(
  make_venv
  [ "$kind" = package ] || install_node
  [ "$kind" = package ] || { build_ui; build_manual; } &
  fill_venv
  [ "$kind" != test ] || compile_for_tests
  wait $!
) &
environment=$!
install_packages "${packages[@]}"
[ "$kind" != test ] || fetch_ceph_20
wait $environment
"$venv/bin/python" tools/link_packages.py "$kind"
[ "$kind" != bench ] || install_node_tool bench/lighthouse
[ "$kind" != test ] || install_node_tool tests/sso/provider
[ "$kind" != server ] || tools/place-server.sh
