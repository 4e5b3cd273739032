service: queue
existing-unit: rabbitmq-server
