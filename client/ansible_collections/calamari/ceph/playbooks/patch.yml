# ansible-playbook calamari.ceph.patch -e calamari_cluster=prod (docs/ansible.md)
- name: Patch and reboot the hosts of a Ceph cluster
  hosts: "{{ calamari_hosts | default('ceph') }}"
  # In a larger batch, a granted host would wait for one that Calamari cannot grant yet
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars:
    calamari_reservation:
      cluster: "{{ calamari_cluster }}"
      host: "{{ calamari_host | default(inventory_hostname) }}"
      reason: patching
    # If the inventory lists localhost, Ansible would choose a Python without calamari_client
    calamari_python: "{{ hostvars['localhost'].ansible_python_interpreter | default(ansible_playbook_python) }}"
  tasks:
    - name: Reserve the host
      ansible.builtin.import_tasks: tasks/reserve.yml

    - name: Update and reboot the host
      ansible.builtin.include_tasks: "{{ calamari_tasks | default('tasks/apt.yml') }}"

    - name: Wait until its daemons are back and their PGs have recovered
      delegate_to: localhost
      become: false
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ calamari_python }}"
      calamari.ceph.host_reservation:
        cluster: "{{ calamari_reservation.cluster }}"
        host: "{{ calamari_reservation.host }}"
        reason: "{{ calamari_reservation.reason }}"
        state: released
        finished: true
