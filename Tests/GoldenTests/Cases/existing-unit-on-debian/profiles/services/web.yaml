service: web
existing-unit: nginx
