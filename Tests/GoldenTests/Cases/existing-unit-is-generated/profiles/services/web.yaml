service: web
existing-unit: store
