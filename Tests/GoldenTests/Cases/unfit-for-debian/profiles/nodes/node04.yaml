node: node04
addresses: {lan: 10.1.0.14}
target: {distribution: debian, version: "12"}
packages: [python3Packages]
services: [db]
access:
  admins:
    mysql: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]
