- name: Update all packages except Ceph's, whose upgrade has an order of its own
  become: true
  vars:
    calamari_pin: /etc/apt/preferences.d/00-calamari-patching
  block:
    - name: Hold Ceph's packages at their installed versions
      ansible.builtin.copy:
        dest: "{{ calamari_pin }}"
        mode: "0644"
        content: |
          Package: src:ceph
          Pin: release a=now
          Pin-Priority: 32767
      changed_when: false

    - name: Update the packages
      ansible.builtin.apt:
        update_cache: true
        upgrade: dist
        fail_on_autoremove: true
  always:
    - name: End the hold
      ansible.builtin.file:
        path: "{{ calamari_pin }}"
        state: absent
      changed_when: false

- name: Reboot
  become: true
  tags: [reboot]
  ansible.builtin.reboot:
    reboot_timeout: 1800
