# yaml-language-server: $schema=../../imagegen.schema.json
# PlasmaCloud later: the cluster exists, and two more nodes join it. It is the same fleet, so it has the
# same name, and with it the same secrets: the authority that the first nodes trust signs for the new ones.
fleet: {schema: 1, name: plasmacloud, domain: plasma.local, formed: true, imagegen: 0.6.0}
uses: ../../plasmacloud
release: {version: 0.2.0, sequence: 2, epoch: 2025-12-19}
