node: web2
addresses: {public: 10.77.0.12}
access: {ssh: 10.77.0.12}
