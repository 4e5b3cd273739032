# yaml-language-server: $schema=../../imagegen.schema.json
node: datardos
roles: [cluster-node]
addresses: {public: 192.0.2.142}
access: {ssh: dd}
