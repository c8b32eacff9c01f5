# ansible-playbook calamari.ceph.patch -e calamari_cluster=prod (docs/ansible.md)
- name: Patch and reboot the hosts of a Ceph cluster
  hosts: "{{ calamari_hosts | default('ceph') }}"
  # In a larger batch, a granted host would wait for one that Calamari cannot grant yet
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars:
    calamari_reservation: &reservation
      cluster: "{{ calamari_cluster }}"
      host: "{{ calamari_host | default(inventory_hostname) }}"
      reason: patching
  tasks:
    - name: Wait until the cluster can do without the host
      delegate_to: localhost
      become: false
      calamari.ceph.host_reservation:
        <<: *reservation
        accept_risks: "{{ calamari_accept_risks | default([]) }}"

    - name: Update and reboot the host
      ansible.builtin.include_tasks: "{{ calamari_tasks | default('tasks/apt.yml') }}"

    - name: Wait until its daemons are back and their PGs have recovered
      delegate_to: localhost
      become: false
      calamari.ceph.host_reservation:
        <<: *reservation
        state: released
        finished: true
