fleet: {schema: 1, name: lab}
flake: .
release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
secrets: {admin: {kind: password}}
defaults: {packages: [jq]}
