"""A simulator of Ceph hosts: many minions that speak Salt's protocol, with scripted clusters.

This is a mock: 300 hosts with real daemons do not fit on one machine. The salt-master,
salt-gateway, cthulhu and the REST API are real. What can be tested on a real cluster is tested in
the tests on real daemons instead.

Simulated are the minions (Salt's own channel and authentication classes, with one shared RSA key),
the `ceph` module and the watch (docs/dev/agent.md), and the commands that Calamari
sends. Placement groups recover at once, and nothing happens unless commanded or scripted.
"""
