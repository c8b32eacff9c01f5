#!/bin/bash
# In a guest that cephadm-host.sh has prepared: let cephadm make a cluster with a monitor and a manager.
#
#   cephadm.sh ADDRESS
set -euo pipefail
address=$1

# With digests cephadm would ask a registry for the image
cat >/tmp/initial.conf <<END
[global]
osd_pool_default_size = 1
osd_pool_default_pg_num = 4
osd_pool_default_pg_autoscale_mode = off
mon_warn_on_pool_no_redundancy = false
[mgr]
mgr/cephadm/use_repo_digest = false
END
cephadm --retry 100 bootstrap --mon-ip "$address" --config /tmp/initial.conf --skip-pull \
  --skip-dashboard --skip-monitoring-stack --skip-firewalld
