service: host
files:
  directories: {path: /etc/tmpfiles.d/app.conf, text: "d /run/app 0755 - - -\n"}
  ssh: {path: /etc/ssh/sshd_config.d/app.conf, text: "AllowUsers root\n"}
