fleet: {schema: 1, name: shop, imagegen: 0.6.0}
release: {from: git}
networks:
  lan: {cidr: 10.77.0.0/24}
defaults:
  target: {distribution: debian, version: "12"}
  firewall: true
