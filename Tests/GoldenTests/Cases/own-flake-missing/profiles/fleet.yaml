fleet: {schema: 1, name: lab}
flake: .
