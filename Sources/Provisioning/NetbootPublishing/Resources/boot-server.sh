#!/bin/sh
# boot-server enable|disable: lets systemd run the boot server of this root, now and after every restart; or ends that.
# Written by imagegen.
set -eu
: "${root:?}" "${program:?}" "${self:?}" "${http_port:?}" "${former_ports?}"
here=$root/state/systemd units=/etc/systemd/system
dhcp=imagegen-boot-dhcp.service
running="$dhcp imagegen-boot-http.service imagegen-boot-reports.service imagegen-boot-reload.path"
fail() { printf 'boot-server: %s\n  help: %s\n' "$1" "$2" >&2; exit 1; }

# is_free PROTOCOL PORT ADVICE
is_free() {
  user=$(ss --no-header --listening --numeric --processes "--$1" "sport = :$2" | sed -n 's/.*users:(("\([^"]*\)".*/\1/p' | head -n 1)
  [ -z "$user" ] || fail "$user has $1 port $2 already" "$3"
}

enable() {
  [ "$(realpath "$(dirname "$0")")" = "$(realpath -m "$here")" ] || fail "these units are for the PXE directory $root" "run \`imagegen publish\` for this copy"
  { [ ! -e "$here/$dhcp" ] || [ -x /usr/sbin/dnsmasq ]; } && [ -x /usr/sbin/nginx ] && command -v ss > /dev/null ||
    fail "dnsmasq, nginx or ss is not installed" "run \`apt-get install dnsmasq-base nginx iproute2\`"
  [ -x "$program" ] || fail "$program does not exist" "run \`imagegen publish\` on this machine"
  for unit in $running; do [ ! -e "$units/$unit" ] || systemctl stop "$unit"; done
  is_free tcp "$http_port" "if that is Debian's nginx with its default page, run \`systemctl disable --now nginx\`; or publish with --http-port PORT; then run this command again"
  for port in $former_ports; do
    is_free tcp "$port" "machines from before --http-port still report there: disarm them, publish them again, and repeat this command"
  done
  if [ -e "$here/$dhcp" ]; then
    is_free udp 69 "stop that TFTP server, and run this command again"
  else
    [ ! -e "$units/$dhcp" ] || { systemctl --quiet disable "$dhcp" && rm "$units/$dhcp"; }
    running=${running#"$dhcp"}
  fi
  # Copies: systemd reads its units before it mounts the root's file system.
  install -m 644 "$here"/imagegen-boot-* $units/
  systemctl daemon-reload
  # shellcheck disable=SC2086  # several units
  systemctl --quiet enable --now $running || :
  # A daemon that cannot read its configuration or have its port ends at once.
  sleep 2
  for unit in $running; do
    systemctl --quiet is-active "$unit" || fail "$unit does not run" "read \`journalctl -n 20 -u $unit\`"
  done
  echo "the boot server runs, and starts with this machine; to end that, run \`$self disable\`"
}

disable() {
  for unit in $running; do [ ! -e "$units/$unit" ] || systemctl --quiet disable --now "$unit"; done
  for unit in $running imagegen-boot-reload.service; do rm -f "$units/$unit"; done
  systemctl daemon-reload
  echo "the boot server is stopped, and its units are removed; $root stays as it is"
}

[ "$(id -u)" = 0 ] || fail "this needs root" "run \`$self $*\`"
case $* in
  enable | disable) "$1" ;;
  *) fail "it needs one word, enable or disable" "run \`$self enable\`" ;;
esac
