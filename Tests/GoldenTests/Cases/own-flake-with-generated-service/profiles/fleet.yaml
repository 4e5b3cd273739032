fleet: {schema: 1, name: lab, imagegen: 0.6.0}
flake: .
