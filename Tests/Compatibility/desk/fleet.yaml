fleet: {schema: 1, name: desk, imagegen: 0.6.0}
release: {from: git}
rollout: {at-once: 25%}
networks:
  lan: {cidr: 10.77.0.0/24}
secrets:
  password: {kind: password}
  data: {kind: key32}
  token: {kind: given}
  console: {kind: password, per: node}
  site: {kind: given-certificate, names: [desk.example.org]}
defaults:
  target: {distribution: debian, version: "12"}
  outputs+: [cloud-init]
  packages: [sudo]
  access:
    password-hash: {secret: console}
    authorized-keys: [OPERATOR]
    admins:
      keeper: [KEEPER]
  services: [app, ssh]
