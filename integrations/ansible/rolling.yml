# Runs a command, a reboot or both on one cluster node at a time. See docs/guide/ansible.md.
#
# Each node records its progress as "STAGE JOB". STAGE is started, maintained or finished. JOB is a hash of the
# requested work, so that an abandoned run cannot make a different one skip a node.
- name: Plan the run
  hosts: "{{ forewarn_hosts | default('forewarn') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: &settings
    rolling_command: "{{ forewarn_command | default('') }}"
    rolling_reboot: "{{ forewarn_reboot | default(false) | bool }}"
    rolling_job: "{{ [rolling_command, rolling_reboot] | to_json | hash('sha256') }}"
    rolling_file: /etc/forewarn/rolling-progress
    rolling_timeout: "{{ ('--timeout=' ~ forewarn_timeout) | quote if forewarn_timeout is defined else '' }}"
  tasks:
    - name: Check that there is work to do
      ansible.builtin.assert:
        that: rolling_command is string and (rolling_command | trim | length > 0 or rolling_reboot)
        fail_msg: Set forewarn_command to a shell command, forewarn_reboot to true, or both.
        quiet: true

    - name: Check whether the node is out of the cluster
      ansible.builtin.stat:
        path: /etc/forewarn/left-cluster
      register: rolling_left

    - name: Read the progress of an earlier run
      ansible.builtin.shell:
        cmd: test ! -e {{ rolling_file }} || cat {{ rolling_file }}
      register: rolling_progress
      changed_when: false
      check_mode: false

    - name: Decide what remains
      vars:
        rolling_stage: "{{ rolling_progress.stdout.partition(' ')[0] }}"
      ansible.builtin.set_fact:
        rolling_interrupted: "{{ rolling_left.stat.exists or rolling_stage in ['started', 'maintained'] }}"
        rolling_needs_work: "{{ rolling_stage == 'started' or not rolling_progress.stdout.endswith(rolling_job) }}"

    - name: Queue the nodes, an interrupted one first
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: forewarn_rolling_queue
      loop: >-
        {{ (ansible_play_hosts | map('extract', hostvars) | selectattr('rolling_interrupted') | list
            + ansible_play_hosts | map('extract', hostvars) | selectattr('rolling_needs_work') | list)
           | map(attribute='inventory_hostname') | unique }}
      changed_when: false

# Commands read /dev/null, because on Ansible's SSH terminal a question would wait forever.
- name: Maintain one node
  hosts: forewarn_rolling_queue
  # A failed batch ends the run. With any_errors_fatal, Ansible 2.14 would continue after an unreachable node.
  serial: 1
  become: true
  gather_facts: false
  vars: *settings
  tasks:
    - name: Take the node out and do the work
      when: rolling_needs_work
      block:
        - name: Wait until the node can be drained
          ansible.builtin.command: forewarn drain --dry-run
          register: rolling_plan
          until: rolling_plan is succeeded
          retries: "{{ [forewarn_wait_seconds | default(600) | int // 5, 1] | max }}"
          delay: 5
          when: not rolling_left.stat.exists
          changed_when: false
          check_mode: false

        - name: Record the start
          ansible.builtin.copy:
            content: "started {{ rolling_job }}\n"
            dest: "{{ rolling_file }}"
            mode: "644"

        - name: Leave the cluster
          ansible.builtin.shell:
            cmd: >-
              forewarn leave --reason={{ forewarn_reason | default('maintenance') | quote }} {{ rolling_timeout }}
              {{ '--ignore-guests' if forewarn_ignore_guests | default(false) | bool else '' }} </dev/null

        - name: Run the command
          ansible.builtin.shell:
            cmd: sh -ec {{ rolling_command | quote }} </dev/null
          when: rolling_command | length > 0

        - name: Reboot
          ansible.builtin.reboot:
            reboot_timeout: "{{ forewarn_reboot_seconds | default(1800) }}"
          when: rolling_reboot

        - name: Record that the work is done
          ansible.builtin.copy:
            content: "maintained {{ rolling_job }}\n"
            dest: "{{ rolling_file }}"
            mode: "644"

    - name: Rejoin the cluster
      ansible.builtin.shell:
        cmd: forewarn rejoin {{ rolling_timeout }} </dev/null

    - name: Record that the node is finished
      ansible.builtin.copy:
        content: "finished {{ rolling_job }}\n"
        dest: "{{ rolling_file }}"
        mode: "644"

- name: Complete the run
  hosts: "{{ forewarn_hosts | default('forewarn') }}"
  become: true
  gather_facts: false
  vars: *settings
  tasks:
    - name: Delete the progress
      ansible.builtin.file:
        path: "{{ rolling_file }}"
        state: absent
