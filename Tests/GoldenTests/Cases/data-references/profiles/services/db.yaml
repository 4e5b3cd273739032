service: db
existing-unit: postgresql@15-main
