service: checked
existing-unit: ssh
validate: [/usr/sbin/sshd, -t]
reload: true
files: {policy: {path: /etc/ssh/sshd_config.d/policy.conf, text: PasswordAuthentication no}}
