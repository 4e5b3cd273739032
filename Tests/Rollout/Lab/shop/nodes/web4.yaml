node: web4
addresses: {public: 10.77.0.14}
access: {ssh: 10.77.0.14}
