service: db
existing-unit: postgresql
