namespace: calamari
name: ceph
version: 2.0.0
readme: README.md
authors: [The Calamari developers]
description: Cluster specs, host reservations and facts through Calamari's REST API
license: [LGPL-2.1-or-later]
repository: https://github.com/ceph/calamari
tags: [infrastructure, linux, storage, ceph]
