#!/bin/sh
# describe-host [PROGRAM]: prints lines of `KEY VALUE`, and changes nothing. It runs without sudo, which drops $SSH_CONNECTION.
# shellcheck source=/dev/null
[ ! -r /etc/os-release ] || (. /etc/os-release && echo "system $ID" && echo "version $VERSION_ID")
echo "architecture $(uname -m)"
[ ! -d /run/systemd/system ] || systemctl --version | { read -r _ number _ && echo "systemd $number"; }
echo "$SSH_CONNECTION" | { read -r _ _ address _ && echo "address $address"; }
echo "machine $(uname -n) $(cat /proc/sys/kernel/random/boot_id)"
[ ! -r /etc/imagegen/node ] || echo "identity $(cat /etc/imagegen/node)"
# The host is idle if only sshd, the resolver and clients have sockets beyond loopback.
if sockets=$(ss -Hlntu); then
  echo "$sockets" | awk -v ssh="${SSH_CONNECTION##* }" '
    NF < 5 || $5 ~ /^(127\.|\[::1\]|\[::ffff:127\.)/ { next }
    { port = $5; sub(/.*:/, "", port); port += 0 }
    port == 5353 || port == 5355 { next }
    $1 == "tcp" ? port != 22 && port != ssh : port != 68 && port != 546 && (port < 32768 || port == 51820) { busy = 1 }
    END { if (!busy) print "idle yes" }'
fi 2>/dev/null
# Where Python is missing, apt knows which one the host would get.
{ /usr/bin/python3 --version || apt-cache show --no-all-versions python3; } 2>/dev/null |
  sed -En 's/^(Python|Version:) (3\.[0-9]+).*/python \2/p'
[ $# = 0 ] || command -v "$1" >/dev/null || echo "missing $1"
