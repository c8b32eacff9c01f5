# From four empty hosts to block, file and object storage: docs/tutorial.md
name: lab
hosts: [n1, n2, n3, n4]
mon:
  count: 3
mgr:
  count: 2
  module: true            # Calamari answers `ceph orch`
osds:
  - data_devices: {all: true}
services:
  - {service_type: mds, service_id: home, placement: {count: 2}}
  - {service_type: rgw, service_id: web, placement: {hosts: [n3]}}
  - {service_type: nfs, service_id: share, placement: {hosts: [n4]}}
config:                   # only for the demo's hosts
  global: {mon_max_pg_per_osd: 1000}    # a dozen pools share a few disks
  mon: {mon_data_avail_warn: 2}         # the monitors share this machine's disk
drift: report

storage:
  pools:
    - {name: rbd, application: rbd}
  cephx_users:
    - {name: client.vms, template: rbd, pool: rbd}
  filesystems:
    - name: home
  subvolumes:
    - {filesystem: home, name: projects, quota: 20M, access: {client.alice: rw}}
  nfs_exports:
    - {nfs_cluster: share, pseudo_path: /projects, subvolume: home/projects, clients: [10.88.0.0/24]}
  s3_users:
    - {name: backup, quota: 1G}
  buckets:
    - {name: photos, owner: backup, versioning: true}
