service: packaged
existing-unit: packaged.service
requires: [slow.healthy]
