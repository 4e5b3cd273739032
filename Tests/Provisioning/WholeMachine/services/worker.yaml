service: worker
user: worker
requires: [db]
writes: [/srv/shop-data/worker]
environment: {EDITION: first}
program: {sh: {path: /bin/sh}}
command: [{program: sh}, -c, "cd /srv/shop-data/worker && perl ../worker.pl && echo ended"]
files:
  program:
    path: /srv/shop-data/worker.pl
    text: |
      sub note { open my $log, ">>", "log" or die; print $log "$_[0] $ENV{EDITION}\n" }
      die if $ENV{EDITION} eq "broken";
      $SIG{TERM} = sub { sleep 2; note "stopped"; exit };
      note "started";
      sleep;
health: {steady: 20s}
tasks:
  export: {run-as: root, schedule: yearly, script: mkdir -p /srv/shop-data/exports}
