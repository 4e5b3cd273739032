# Only NixOS nodes have this service, and they cannot run `validate`.
service: daemon
program: {server: {path: /run/current-system/sw/bin/daemon}}
command: [{program: server}]
reload: SIGHUP
files: {config: {path: /etc/daemon.conf, text: quiet}}
