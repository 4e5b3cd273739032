fleet: {schema: 1, name: base, imagegen: 0.6.0}
uses: ../../lab
release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
