fleet: {schema: 1, name: lab, imagegen: 0.6.0}
flake: .
release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
secrets: {admin: {kind: password}}
defaults: {packages: [jq]}
