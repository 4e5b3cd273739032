# yaml-language-server: $schema=../../imagegen.schema.json
node: magnus
roles: [cluster-node]
addresses: {public: 203.0.113.10}
access: {ssh: magnus}
