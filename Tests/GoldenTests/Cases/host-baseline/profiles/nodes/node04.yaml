node: node04
addresses: {lan: 10.1.0.14}
target: {distribution: debian, version: "13"}
services: [site]
access:
  user: deploy
  users:
    deploy: {keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl editor@example]}
