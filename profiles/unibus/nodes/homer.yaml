# yaml-language-server: $schema=../../imagegen.schema.json
node: homer
roles: [cluster-node]
addresses: {public: 198.51.100.66}
access: {ssh: homer}
