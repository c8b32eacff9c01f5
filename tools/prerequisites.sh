# Sourced by install.sh for the targets that work on any Linux. It finds a Python and the other
# programs, and says how this distribution installs what is missing.

# Print the distribution's family: debian, ubuntu-22.04, old-debian, fedora, rhel, suse or unknown.
distribution() (
  ID= ID_LIKE= VERSION_ID=
  [ ! -r /etc/os-release ] || . /etc/os-release
  case "$ID:$VERSION_ID" in
    ubuntu:22.04) echo ubuntu-22.04 ;;
    ubuntu:18.04 | ubuntu:20.04 | debian:10 | debian:11) echo old-debian ;;
    fedora:*) echo fedora ;;
    *)
      case "$ID $ID_LIKE" in
        *debian* | *ubuntu*) echo debian ;;
        *rhel* | *centos* | *fedora*) echo rhel ;;
        *suse*) echo suse ;;
        *) echo unknown ;;
      esac
      ;;
  esac
)

# Print why Calamari cannot use this interpreter, or nothing if it can.
python_problem() {
  "$1" -I - 2>/dev/null <<'END' || echo "cannot be run"
import sys


def problem():
    if sys.version_info < (3, 11):
        return "is Python %d.%d" % sys.version_info[:2]
    for module in ("venv", "ensurepip", "ssl", "sqlite3", "ctypes", "zlib"):
        try:
            __import__(module)
        except ImportError:
            return "lacks the module " + module
    import sqlite3

    # requirements/run.in has newer releases of Django and NumPy from this version on
    has_newest_libraries = sys.version_info >= (3, 15)
    needed = (3, 37) if has_newest_libraries else (3, 31)
    if sqlite3.sqlite_version_info < needed:
        return "has SQLite %s, and Django needs %d.%d" % (sqlite3.sqlite_version, *needed)
    if has_newest_libraries and lacks_x86_64_v2():
        return "gets a NumPy that needs a CPU of x86-64-v2, unlike Python 3.11 to 3.14"
    return ""


def lacks_x86_64_v2():
    with open("/proc/cpuinfo") as file:
        flags = set(file.read().split())
    return "sse2" in flags and not {"ssse3", "sse4_2", "popcnt"} <= flags


print(problem())
END
}

# Print the interpreters to try, in order. An existing environment keeps its own. That of
# .python-version comes next, and then the system's, because Ceph's bindings are built for it.
python_candidates() {
  [ ! -x "$venv/bin/python" ] || realpath "$venv/bin/python"
  PATH=${PATH#"$venv/bin:"} type -aP "python$(cat .python-version)" || true
  [ ! -x "$system_python" ] || echo "$system_python"
  PATH=${PATH#"$venv/bin:"} type -aP python3 python3.{11..30} || true
}

# Set `python` to the first usable interpreter. If there is none, fail and list them in `rejected`.
find_python() {
  local candidate problem real seen=:
  rejected=
  while read -r candidate; do
    real=$(realpath "$candidate")
    [[ $seen != *":$real:"* ]] || continue
    seen+=$real:
    problem=$(python_problem "$candidate")
    if [ -z "$problem" ]; then
      python=$candidate
      return
    fi
    rejected+=$'\n'"  $candidate $problem."
  done < <(python_candidates)
  return 1
}

python_advice() {
  local family
  family=$(distribution)
  # Every Python of the distribution would use the same SQLite
  [[ $rejected != *SQLite* ]] || family=unknown
  case $family in
    debian) echo "Install it as root: apt-get install python3-venv" ;;
    ubuntu-22.04) echo "Install it as root: apt-get install python3.11-venv" ;;
    fedora) echo "Install it as root: dnf install python3" ;;
    rhel) echo "Install it as root: dnf install python3.12" ;;
    suse) echo "Install it as root: zypper install python311" ;;
    *) echo "Install one, for example with conda or with: uv python install $(cat .python-version)" ;;
  esac
  echo "To choose an interpreter, set CALAMARI_BASE_PYTHON to its path."
  [ "$kind" != serve ] || echo "The archive brings its own Python: see docs/serve.md."
}

# Set `python` to CALAMARI_BASE_PYTHON or to the best interpreter of this machine, or exit with advice.
choose_python() {
  local problem needed="Python 3.11 or newer is needed, with its module venv."
  if [ -n "${CALAMARI_BASE_PYTHON:-}" ]; then
    python=$(PATH=${PATH#"$venv/bin:"} type -P "$CALAMARI_BASE_PYTHON") || python=$CALAMARI_BASE_PYTHON
    problem=$(python_problem "$python")
    [ -z "$problem" ] || die "CALAMARI_BASE_PYTHON=$CALAMARI_BASE_PYTHON $problem. $needed"
    return
  fi
  ! find_python || return 0
  if [ "$(id -u)" = 0 ] && [ "$(distribution)" = debian ] && command -v apt-get >/dev/null; then
    install_packages python3-venv
    ! find_python || return 0
  fi
  die "$needed$rejected"$'\n'"$(python_advice)"
}

# Exit with advice unless the program exists. The second argument is the package that has it.
require_program() {
  ! command -v "$1" >/dev/null || return 0
  local advice
  case $(distribution) in
    *debian | ubuntu-*) advice="Install it as root: apt-get install $2" ;;
    fedora | rhel) advice="Install it as root: dnf install $2" ;;
    suse) advice="Install it as root: zypper install $2" ;;
    *) advice="Install your distribution's package $2." ;;
  esac
  die "the program $1 is missing. $advice"
}

check_prerequisites() {
  require_program sed sed
  require_program grep grep
  [ "$kind" != serve ] || require_program xargs findutils
  [ "$kind" != test-fast ] || require_program git git
  choose_python
}
