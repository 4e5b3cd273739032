#!/bin/bash
# move-in.sh KEY <daemon.py: makes a bare host one that someone has run by hand for years. ada logs in with KEY.
set -euo pipefail
install -m 755 /dev/stdin /usr/local/bin/ledger

DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends nginx tree jq >/dev/null
apt-mark hold tree >/dev/null
apt-mark auto jq >/dev/null
echo 'server { listen 80 default_server; return 200 "by hand"; }' >/etc/nginx/sites-available/default

name=$(hostname)
printf '127.0.0.1 localhost api.internal\n127.0.1.1 %s.example.org %s\n' "$name" "$name" >/etc/hosts
printf 'net.core.somaxconn = 512\nnet.ipv4.tcp_keepalive_time = 600\n' >/etc/sysctl.d/99-local.conf

useradd --create-home --shell /bin/bash ada
install -d -o ada -g ada -m 700 /home/ada/.ssh
echo "$1" | install -o ada -g ada -m 600 /dev/stdin /home/ada/.ssh/authorized_keys

# The witness keeps trying revoked keys from this address. An sshd with penalties would soon refuse it the valid ones too.
exemption='PerSourcePenaltyExemptList 10.77.0.1'
if /usr/sbin/sshd -t -o "$exemption" 2>/dev/null; then echo "$exemption" >/etc/ssh/sshd_config.d/witness.conf; fi

useradd --system ledger
install -d -o ledger -g ledger -m 750 /var/lib/ledger /var/lib/ledger/years
echo 'all accounts' | install -o ledger -g ledger -m 640 /dev/stdin /var/lib/ledger/years/2019
install -d -o www-data -g www-data -m 1777 /srv/exports
echo 'an export' | install -o www-data -g www-data -m 644 /dev/stdin /srv/exports/old.csv

# It drops root by itself, as PostgreSQL does, so its unit names no user.
mkdir -p /usr/local/lib/systemd/system
cat >/usr/local/lib/systemd/system/ledger.service <<'END'
[Service]
Environment=DATA=/var/lib/ledger
ExecStart=/usr/bin/setpriv --reuid ledger --regid ledger --clear-groups /usr/local/bin/ledger 9000
[Install]
WantedBy=multi-user.target
END

# The ledger's former port is forwarded, as a container's is.
cat >/etc/nftables.conf <<'END'
flush ruleset
table ip own {
  chain forwarded { type nat hook prerouting priority dstnat; tcp dport 9001 redirect to :9000; }
}
END
systemctl --quiet enable ledger nftables
