/// How a machine follows what the boot server wants of it, with no operator at its console.
enum GuestOrders {
  static let order = #"""
    #!/bin/sh
    # imagegen-order: what the boot server wants of this machine now, compared with this boot: `same`, `other` or `disk`.
    # Fails if the server does not answer. Written by imagegen.
    run=${IMAGEGEN_RUN:-/run/imagegen}
    server=http://$(cat "$run/server")
    get() { timeout 20 wget -q -O - "$server/$1?order" 2> "$run/asked"; }
    words() { tr ' ' '\n' | grep -E '^imagegen\.(node|nonce|install)='; }
    generation=$(get current/http/boot.ipxe | sed -n 's|^set g \.\./\.\./||p')
    [ -n "$generation" ] || exit 1
    if node=$(imagegen-fact node); then path=node/$(imagegen-fact fleet)-$node; else path=mac/$(tr : - < "$run/mac"); fi
    script=$(get "$generation/$path.ipxe") || grep -q ' 404' "$run/asked" || exit 1
    case $script in *IMAGEGEN-LOCAL*) echo disk; exit ;; esac
    if [ "$(echo "$script" | words)" = "$(words < "${IMAGEGEN_CMDLINE:-/proc/cmdline}")" ]; then echo same; else echo other; fi

    """#

  static let fetch = #"""
    #!/bin/sh
    # imagegen-fetch DIGEST NAME: downloads a file of the boot server's store into the working directory, and checks it.
    # Written by imagegen.
    server=$(cat "${IMAGEGEN_RUN:-/run/imagegen}/server")
    timeout 1800 wget -q -O "$2" "http://$server/store/sha256/$(echo "$1" | cut -c 1-2)/$1/$2" ||
      { echo "cannot download $2 from $server" >&2; exit 1; }
    [ "$(sha256sum < "$2")" = "$1  -" ] || { rm -f "$2"; echo "$2 from $server is not the published file" >&2; exit 1; }

    """#

  static let stage = #"""
    #!/bin/sh
    # imagegen-stage STAGE [TEXT]: tells console and boot server how far the installation is. Written by imagegen.
    imagegen-say "IMAGEGEN-INSTALL $1${2:+: $2}"
    imagegen-tell stage "mac=$(cat /run/imagegen/mac)&stage=$(printf %.200s "$1${2:+: $2}" | tr -c 'A-Za-z0-9._:/-' +)"
    exit 0

    """#

  static let follow = #"""
    #!/bin/sh
    # imagegen-follow: installs the system if this boot is armed for that, then restarts when the boot server has something
    # else for this machine. Written by imagegen.
    run=/run/imagegen
    digest=$(sed -n 's/.* imagegen\.install=\([0-9a-f]*\).*/\1/p' /proc/cmdline)
    install() {
      mkdir -p /install && mount -t tmpfs -o mode=755,size=90% install /install && cd /install &&
        imagegen-fetch "$digest" install.cpio && cpio -i -d < install.cpio && sh ./prepare
    }
    failed=
    # init starts this again when it is killed.
    if [ -e "$run/installed" ]; then
      :
    elif [ -e "$run/install.log" ]; then
      failed=yes
    elif [ -n "$digest" ] && ! (install) > "$run/install.log" 2>&1; then
      failed=yes
      tail -n 15 "$run/install.log" | while read -r line; do imagegen-say "  $line"; done
      imagegen-stage failed "$(tail -n 1 "$run/install.log")"
    fi
    [ ! -e "$run/installed" ] || imagegen-say "IMAGEGEN-WAITING installed; restarts after imagegen publish --reports"
    rounds=0
    while :; do
      rounds=$((rounds + 1))
      order=$(imagegen-order)
      if [ -n "$failed" ] && [ "$rounds" -gt 30 ]; then order=again; fi
      # Not under an operator who is logged in, nor under an installation that another machine drives.
      if [ "$(pidof dropbear | wc -w)" -gt 1 ] || { [ -z "$digest" ] && [ -e "$run/claimed" ]; }; then order=same; fi
      if [ "${order:-same}" != same ]; then
        imagegen-say "IMAGEGEN-RESTART $order"
        sync
        reboot -f
      fi
      if [ $((rounds % 6)) = 0 ] && [ -e "$run/untold" ]; then imagegen-report; fi
      # A slow controller brings its disks after the first report.
      if [ ! -e "$run/claimed" ] && [ "$(imagegen-disks)" != "$(cat "$run/disks")" ]; then imagegen-report; fi
      if [ $((rounds % 30)) = 0 ]; then imagegen-installed --again; fi
      sleep 10
    done

    """#
}
