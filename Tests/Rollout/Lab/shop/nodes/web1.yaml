node: web1
addresses: {public: 10.77.0.11}
access: {ssh: 10.77.0.11}
