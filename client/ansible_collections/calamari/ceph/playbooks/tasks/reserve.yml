# Reserves the host. If the host is already reserved, this checks the grant again.
- name: Wait until the cluster can do without the host
  delegate_to: localhost
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ calamari_python }}"
  calamari.ceph.host_reservation:
    cluster: "{{ calamari_reservation.cluster }}"
    host: "{{ calamari_reservation.host }}"
    reason: "{{ calamari_reservation.reason }}"
    accept_risks: "{{ calamari_accept_risks | default([]) }}"
