service: broker
existing-unit: mosquitto.service
ports:
  mqtt: {tcp: 1883, network: mesh, from: [peers, 198.51.100.7]}
