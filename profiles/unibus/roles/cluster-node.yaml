# yaml-language-server: $schema=../../imagegen.schema.json
role: cluster-node
services+: [membershipd]
