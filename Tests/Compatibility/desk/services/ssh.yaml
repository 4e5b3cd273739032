service: ssh
existing-unit: ssh
files:
  banner: {path: /etc/issue.net, text: desk}
validate: [/usr/sbin/sshd, -t]
reload: true
