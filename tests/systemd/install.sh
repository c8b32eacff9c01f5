#!/bin/bash
# In a guest: make of the checkout in /opt/calamari what an installation leaves, without a download.
#
#   install.sh server|agent ENVIRONMENT      ENVIRONMENT: the path of .venv outside the guest
set -euo pipefail
cd /opt/calamari
venv=$PWD/.venv
find "$venv/bin" -type f -size -100k -exec sed -i "s|$2|$venv|" {} +
"$venv/bin/python" tools/link_packages.py server
[ "$1" = agent ] || exec tools/place-server.sh

# As tools/debian/build.sh makes the agent's package. Calamari's own code is not on this path: the agent
# comes from the server.
agent=/opt/calamari-agent
python3 -m venv --without-pip --system-site-packages $agent
echo "$venv"/lib/python3*/site-packages >"$(echo $agent/lib/python3*/site-packages)/salt.pth"
for program in salt-minion salt-call; do
  sed "s|$venv|$agent|" "$venv/bin/$program" | install /dev/stdin $agent/bin/$program
  ln -s $agent/bin/$program /usr/bin/
done
cp minion/lean_salt_minion.py $agent/bin/salt-minion-lean
python3 -c "import runpy; print(runpy.run_path('webapp/calamari_web/bootstrap/minion.py')['UNIT'].format(environment='$agent'))" \
  >/usr/lib/systemd/system/salt-minion.service
