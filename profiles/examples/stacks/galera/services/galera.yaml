service: galera
packages: [mariadb-server, galera-4, rsync]
existing-unit: mariadb
ports:
  sql: {tcp: 3306, from: [peers, clients]}
  group: {tcp: 4567, from: [peers]}
  increments: {tcp: 4568, from: [peers]}
  snapshots: {tcp: 4444, from: [peers]}
files:
  galera:
    path: /etc/mysql/mariadb.conf.d/60-galera.cnf
    text: |
      [galera]
      wsrep_on = ON
      wsrep_provider = /usr/lib/galera/libgalera_smm.so
      wsrep_cluster_name = galera
      wsrep_cluster_address = gcomm://@PEERS@
      wsrep_node_address = @SELF@
      binlog_format = row
      innodb_autoinc_lock_mode = 2
      bind-address = 0.0.0.0
    fill:
      "@PEERS@": {each: galera, port: group, as: "{address}", join: ","}
      "@SELF@": {address: group, as: "{address}"}
  start-first:
    path: /etc/mysql/start-first
    source: files/start-first
    fill:
      "@PEERS@": {each: galera, port: sql, as: "{address}/{port}", join: " "}
      "@FOUNDER@": {leader: galera, port: group, as: "{name}"}
      "@NAME@": {node: name}
      "@CLUSTER@": {node: cluster-state}
unit:
  Service:
    ExecStartPre: +/bin/bash /etc/mysql/start-first
    EnvironmentFile: -/run/galera-start
    # The other nodes give up after half a minute without the first one.
    Restart: on-failure
health:
  live: {tcp: group}
  ready:
    command: [/bin/sh, -c, 'mariadb -Nse "show status like \"wsrep_local_state_comment\"" | grep -q Synced']
    quorum: galera
