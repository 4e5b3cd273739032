service: queue
existing-unit: queue@first.service
