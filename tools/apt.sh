# Sourced by the scripts that fetch or install Debian packages on this machine.

# Run a command that calls apt-get, and again while another apt holds a lock. apt's own
# DPkg::Lock::Timeout covers neither its lists nor its downloads.
when_apt_is_free() {
  local limit=${CALAMARI_APT_WAIT:-600} began=$SECONDS errors status told=
  while :; do
    status=0
    { errors=$(LC_ALL=C "$@" 2>&1 >&3 3>&-) || status=$?; } 3>&1
    [[ $status != 0 && $errors = *'Could not get lock'* ]] || break
    if ((SECONDS - began >= limit)); then
      errors+=$'\n'"Another apt is still running after $limit s: try again when it has finished"
      break
    fi
    [ -n "$told" ] || echo "Waiting up to $limit s for another apt: $(grep -m1 'Could not get lock' <<<"$errors")" >&2
    told=yes
    sleep 2
  done
  [ -z "$errors" ] || printf '%s\n' "$errors" >&2
  return $status
}

# fetch_private_lists SUITE DIR: give apt the lists of that suite of Debian, and the status of a machine
# on which nothing is installed. Use them with APT_CONFIG=DIR/conf.
fetch_private_lists() {
  local suite=$1 apt=$2 mirror
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/*$' | sed -n 1p)
  mkdir -p "$apt"/{state/lists/partial,cache/archives/partial}
  touch "$apt/status"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$apt/sources.list"
  cat >"$apt/conf" <<END
Dir::State "$apt/state";
Dir::State::status "$apt/status";
Dir::Cache "$apt/cache";
Dir::Etc::sourcelist "$apt/sources.list";
Dir::Etc::sourceparts "/dev/null";
Dir::Etc::preferencesparts "/dev/null";
Acquire::Languages "none";
APT::Sandbox::User "root";
END
  APT_CONFIG=$apt/conf apt-get update -qq
}
