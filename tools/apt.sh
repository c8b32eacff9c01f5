# Sourced by the scripts that install Debian packages on this machine.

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
