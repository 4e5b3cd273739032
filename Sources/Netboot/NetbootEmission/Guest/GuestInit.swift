/// The first process of the built-in image, and what the machine says of itself.
enum GuestInit {
  /// `/init`. Debian's kernels give it `/dev/console` from the archive that is part of the kernel.
  static let start = """
    #!/bin/sh
    # The first process of imagegen's boot image. Written by imagegen.
    export PATH=/sbin:/bin:/usr/sbin:/usr/bin HOME=/root
    mount -t proc -o nosuid,nodev,noexec proc /proc
    mount -t sysfs -o nosuid,nodev,noexec sysfs /sys
    mount -t devtmpfs -o nosuid dev /dev
    mkdir -p /dev/pts /run
    mount -t devpts -o gid=5,mode=620 devpts /dev/pts
    mount -t tmpfs -o nosuid,nodev,mode=755 run /run
    mkdir -p /run/imagegen
    # The kernel's own messages would run into ours.
    echo 3 > /proc/sys/kernel/printk
    ln -s /proc/self/fd /dev/fd
    # --modules may name a directory that is not called like the kernel.
    [ -e "/lib/modules/$(uname -r)" ] || ln -s /lib/modules/* "/lib/modules/$(uname -r)"
    imagegen-fact module | xargs modprobe -q -a sd_mod 2> /dev/null
    imagegen-drivers
    hostname "$(imagegen-fact host || echo unknown)"
    # In OpenSSH's format too: NixOS's installer and the installed Debian keep this key, so one fingerprint is enough.
    mkdir -p /etc/ssh
    key=/etc/dropbear/dropbear_ed25519_host_key
    dropbearkey -t ed25519 -f $key 2> /dev/null > /run/imagegen/key
    grep '^ssh-' /run/imagegen/key > /etc/ssh/ssh_host_ed25519_key.pub
    (umask 077; dropbearconvert dropbear openssh $key /etc/ssh/ssh_host_ed25519_key 2> /dev/null)
    ip link set lo up
    imagegen-network || reboot -f
    # Controllers find their disks in the background.
    for _ in 1 2 3 4 5 6 7 8 9 10; do
      imagegen-drivers
      imagegen-disks | imagegen-fit 0 | grep -q 'is not there' || break
      sleep 1
    done
    imagegen-report
    # The profile's paths, which udev would make.
    while read -r _ name path; do
      [ -e "$path" ] || { mkdir -p "${path%/*}" && ln -s "/dev/$name" "$path"; }
    done < /run/imagegen/matched
    exec /bin/busybox init

    """

  /// `/etc/inittab` of busybox's init: no login on the console, which anybody may stand before.
  static func table(hasShell: Bool) -> String {
    (hasShell
      ? "::respawn:/usr/sbin/dropbear -F -s -j -k -P /run/dropbear.pid\n" : "")
      + "::respawn:/sbin/imagegen-follow\n::ctrlaltdel:/sbin/reboot\n"
  }

  /// Debian's busybox has none, and nixos-anywhere starts kexec with it.
  static let nohup = """
    #!/bin/sh
    trap '' HUP
    exec "$@"

    """

  /// `imagegen-fact KEY`: lines of what the profile says of this node, without their key.
  static let fact = """
    #!/bin/sh
    # imagegen-fact KEY: what the profile says of this node. Written by imagegen.
    [ -r "${IMAGEGEN_NODE:=/etc/imagegen/node}" ] || exit 1
    while read -r key value; do
      if [ "$key" = "$1" ]; then echo "$value"; fi
    done < "$IMAGEGEN_NODE"

    """

  /// `imagegen-say TEXT`: on every console that the kernel uses, the serial line among them.
  static let say = """
    #!/bin/sh
    # imagegen-say TEXT: writes a line on every console of the kernel. Written by imagegen.
    for console in $(cat /sys/class/tty/console/active); do
      # A line of a slow terminal ends with both.
      printf '%s\\r\\n' "$*" > "/dev/$console"
    done

    """

  /// `imagegen-network`: DHCP on the card that the profile knows.
  static let network = """
    #!/bin/sh
    # imagegen-network: DHCP on the cards that the profile gives this node, and then on the others too: one may have been
    # replaced. Fails after ten minutes. Written by imagegen.
    macs=$(imagegen-fact mac | tr '\\n' ' ')
    while [ "$(cut -d . -f 1 /proc/uptime)" -lt 600 ]; do
      # Other cards stay down: a driver that hangs while it opens its card blocks all networking.
      cards=
      for card in /sys/class/net/*; do
        [ -e "$card/device" ] || continue
        case " $macs" in " " | *" $(cat "$card/address") "*) ;; *) continue ;; esac
        ip link set "${card##*/}" up && cards="$cards $card"
      done
      for card in $cards; do
        [ "$(cat "$card/carrier" 2> /dev/null)" = 1 ] || continue
        # udhcpc stays, to renew the lease.
        if udhcpc -i "${card##*/}" -n -C -V imagegen -t 5 -T 2 -x "hostname:$(hostname)" -s /etc/imagegen/lease > /dev/null 2>&1; then
          cat "$card/address" > /run/imagegen/mac
          exit 0
        fi
      done
      rounds=$((${rounds:-0} + 1))
      # Another card may be in another network, so it gets its turn only if none of the profile's exists.
      if [ "$rounds" -ge 5 ] && [ -z "$(for mac in $macs; do grep -l "$mac" /sys/class/net/*/address; done)" ]; then macs=; fi
      if [ $((rounds % 30)) = 5 ]; then
        imagegen-say "IMAGEGEN-NETWORK none: no card of this node got an address; still trying"
        imagegen-inventory 2> /dev/null | while read -r line; do imagegen-say "IMAGEGEN-$line"; done
      fi
      sleep 1
      imagegen-drivers
    done
    exit 1

    """

  /// What udhcpc runs with a lease: busybox's script, no more than an address, a route and name servers.
  static let lease = """
    #!/bin/sh
    # What udhcpc runs. Written by imagegen.
    # shellcheck disable=SC2154  # udhcpc sets these
    [ "$1" = bound ] || [ "$1" = renew ] || exit 0
    ip addr replace "$ip/$mask" dev "$interface"
    for gateway in $router; do ip route replace default via "$gateway"; break; done
    : > /etc/resolv.conf
    for server in $dns; do echo "nameserver $server" >> /etc/resolv.conf; done
    echo "$ip" > /run/imagegen/address
    # Who gave the boot files takes reports: the command line names it where addresses are somebody else's, or else it is
    # DHCP's next server, or the DHCP server itself.
    case $siaddr in "" | 0.0.0.0) siaddr=$serverid ;; esac
    named=$(sed -n 's/.* imagegen\\.server=\\([^ ]*\\).*/\\1/p' /proc/cmdline)
    echo "${named:-$siaddr}" > /run/imagegen/server

    """
}
