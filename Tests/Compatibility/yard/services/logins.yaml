service: logins
existing-unit: systemd-logind
state: {data: 1MiB}
health: {steady: 0s}
