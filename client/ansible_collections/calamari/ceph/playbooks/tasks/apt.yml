- name: Update all packages except Ceph's, whose upgrade has an order of its own
  become: true
  block:
    - name: Remove the pin that an interrupted run of version 1.0.0 has left
      ansible.builtin.file:
        path: /etc/apt/preferences.d/00-calamari-patching
        state: absent

    - name: Read the host's own pins
      ansible.builtin.slurp:
        src: /etc/apt/preferences
      register: calamari_own_pins
      failed_when: false

    # Only this playbook's apt reads these files, so an interrupted run leaves no hold on Ceph
    - name: Hold Ceph's packages at their installed versions
      ansible.builtin.copy:
        dest: "{{ item.path }}"
        content: "{{ item.content }}"
        mode: "0644"
      loop:
        - path: /run/calamari-patching.conf
          content: |
            Dir::Etc::preferences "/run/calamari-patching.pref";
        - path: /run/calamari-patching.pref
          content: |
            Package: src:ceph
            Pin: release a=now
            Pin-Priority: 32767

            {{ calamari_own_pins.content | default('') | b64decode }}
      loop_control:
        label: "{{ item.path }}"
      check_mode: false
      changed_when: false

    - name: Check that no file in apt.conf.d overrides the hold
      environment:
        APT_CONFIG: /run/calamari-patching.conf
      ansible.builtin.command: apt-config dump Dir::Etc::preferences
      register: calamari_pins_in_use
      failed_when: "'/run/calamari-patching.pref' not in calamari_pins_in_use.stdout"
      check_mode: false
      changed_when: false

    - name: Update the packages
      environment:
        APT_CONFIG: /run/calamari-patching.conf
      ansible.builtin.apt:
        update_cache: true
        upgrade: dist
        fail_on_autoremove: true
      register: calamari_update

- name: Name the other packages that apt has held back
  vars:
    calamari_pattern: 'have been kept back:\n((?: .*\n)+)'
    calamari_held_back: "{{ calamari_update.stdout | default('') | regex_findall(calamari_pattern) | join | split }}"
  when: calamari_held_back | length > 0
  ansible.builtin.debug:
    msg: "Held back: {{ calamari_held_back | join(', ') }}"

- name: Check the grant again, because the update may have taken long
  tags: [reboot]
  ansible.builtin.include_tasks:
    file: reserve.yml
    apply:
      tags: [reboot]

- name: Reboot
  become: true
  tags: [reboot]
  ansible.builtin.reboot:
    reboot_timeout: 1800
