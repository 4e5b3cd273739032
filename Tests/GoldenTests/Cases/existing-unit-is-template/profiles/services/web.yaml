service: web
existing-unit: nginx@.service
