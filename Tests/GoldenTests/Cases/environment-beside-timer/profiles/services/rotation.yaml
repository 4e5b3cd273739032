service: rotation
packages: [logrotate]
existing-unit: logrotate.timer
environment: {MARK: hello}
