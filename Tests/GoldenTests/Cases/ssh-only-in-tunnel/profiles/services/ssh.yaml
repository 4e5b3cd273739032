service: ssh
existing-unit: sshd.service
ports:
  ssh: {tcp: 22, network: mesh, from: [peers]}
