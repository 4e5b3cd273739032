service: site
existing-unit: apache2
requires: [db, queue, stopped, uploads]
