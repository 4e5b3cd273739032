#!/bin/sh
# A systemd.generator(7). nftables.service removes all tables when it starts, reloads or stops. This writes a drop-in with which
# it keeps the table of the firewall while that is active. A fixed drop-in would override commands that the host has changed.
: "${firewall:?}" "${rules:?}" "${nft:?}" "${drop_in:?}"
directories='/etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system'
is_active="systemctl --quiet is-active $firewall"

host_lines() {
  for directory in $directories; do grep -s '' "$directory/nftables.service" && break; done
  for directory in $directories; do grep -hs '' "$directory"/nftables.service.d/*.conf; done
}

# merge KEY ARGUMENTS STATEMENT: if the only command of KEY is nft with these arguments, the statement does the same in one
# transaction with the table, so that no packet passes in between. If that fails, the original command runs and says why.
merge() {
  [ "$(host_lines | grep "^[[:space:]]*$1[[:space:]]*=")" = "$1=$nft $2" ] || return 0
  cat <<END
$1=
$1=/bin/sh -c '$is_active && $nft "\$\$0" 2>/dev/null || exec $nft $2' '$3; include "$rules"'
END
}

mkdir -p "$1/${drop_in%/*}" && {
  printf '# Written by %s.\n[Service]\n' "$0"
  for key in ExecStart ExecReload; do merge "$key" '-f /etc/nftables.conf' 'include "/etc/nftables.conf"'; done
  merge ExecStop 'flush ruleset' 'flush ruleset'
  # After any other commands, the table is loaded again.
  for key in ExecStartPost ExecReload ExecStopPost; do echo "$key=-+/bin/sh -c '! $is_active || exec $nft -f $rules'"; done
} >"$1/$drop_in"
