// Written by scripts/tables/generate-stock-units. Do not edit: change the script and run it.

extension SystemPackage {
  /// The usual packages of a server, as Debian 12 and 13 ship them.
  static let table: [SystemPackage] = [
    SystemPackage(
      name: "cloud-init", releases: [12],
      units: """
        cloud-config.service cloud-config.target cloud-final.service cloud-init-hotplugd.service
        cloud-init-hotplugd.socket cloud-init-local.service cloud-init.service cloud-init.target
        """,
      facts: #"""
        cloud-config.service W=cloud-config.target W=network-online.target a=cloud-config.target
        a=network-online.target a=snapd.seeded.service cloud-config.target W=cloud-init-local.service
        W=cloud-init.service a=cloud-init-local.service a=cloud-init.service cloud-final.service
        W=cloud-config.service W=network-online.target a=cloud-config.service a=multi-user.target
        a=network-online.target a=rc-local.service b=apt-daily.service cloud-init-hotplugd.service
        R=cloud-init-hotplugd.socket a=cloud-init-hotplugd.socket cloud-init-hotplugd.socket
        cloud-init-local.service C=shutdown.target D=no M=/var/lib/cloud W=network-pre.target
        a=hv_kvp_daemon.service a=systemd-remount-fs.service b=NetworkManager.service b=network-pre.target
        b=shutdown.target b=sysinit.target cloud-init.service C=shutdown.target D=no
        W=cloud-init-local.service W=sshd-keygen.service W=sshd.service a=cloud-init-local.service
        a=networking.service a=systemd-networkd-wait-online.service b=chronyd.service
        b=network-online.target b=shutdown.target b=sshd-keygen.service b=sshd.service b=sysinit.target
        b=systemd-user-sessions.service cloud-init.target W=cloud-config.service W=cloud-final.service
        W=cloud-init-hotplugd.socket W=cloud-init-local.service W=cloud-init.service a=multi-user.target
        """#),
    SystemPackage(
      name: "cloud-init", releases: [13],
      units: """
        cloud-config.service cloud-config.target cloud-final.service cloud-init-hotplugd.service
        cloud-init-hotplugd.socket cloud-init-local.service cloud-init-main.service
        cloud-init-network.service cloud-init.target
        """,
      facts: #"""
        cloud-config.service W=cloud-config.target W=network-online.target a=cloud-config.target
        a=network-online.target cloud-config.target W=cloud-init-hotplugd.socket W=cloud-init-local.service
        W=cloud-init-network.service a=cloud-init-local.service a=cloud-init-network.service
        cloud-final.service W=cloud-config.service W=network-online.target a=cloud-config.service
        a=multi-user.target a=network-online.target a=rc-local.service a=time-sync.target
        b=apt-daily.service cloud-init-hotplugd.service R=cloud-init-hotplugd.socket
        a=cloud-init-hotplugd.socket a=cloud-init.target cloud-init-hotplugd.socket C=shutdown.target D=no
        a=cloud-config.target b=shutdown.target cloud-init-local.service C=shutdown.target D=no
        W=network-pre.target a=hv_kvp_daemon.service b=network-pre.target b=shutdown.target
        b=sysinit.target cloud-init-main.service C=shutdown.target D=no M=/var/lib/cloud
        a=systemd-remount-fs.service b=cloud-init-local.service b=shutdown.target
        cloud-init-network.service C=shutdown.target D=no W=cloud-init-local.service W=sshd-keygen.service
        W=sshd.service a=cloud-init-local.service a=networking.service
        a=systemd-networkd-wait-online.service b=chronyd.service b=network-online.target b=shutdown.target
        b=sshd-keygen.service b=sshd.service b=sysinit.target b=systemd-user-sessions.service
        cloud-init.target W=cloud-config.service W=cloud-final.service W=cloud-init-local.service
        W=cloud-init-main.service W=cloud-init-network.service a=multi-user.target
        """#),
    SystemPackage(
      name: "docker.io", releases: [12],
      units: """
        docker.service docker.socket
        """,
      facts: #"""
        docker.service R=docker.socket W=containerd.service W=network-online.target a=containerd.service
        a=docker.socket a=firewalld.service a=network-online.target docker.socket multi-user.target
        W=docker.service sockets.target W=docker.socket
        """#),
    SystemPackage(
      name: "docker.io", releases: [13],
      units: """
        docker.service docker.socket
        """,
      facts: #"""
        docker.service R=docker.socket W=containerd.service W=network-online.target a=containerd.service
        a=docker.socket a=firewalld.service a=network-online.target a=time-set.target docker.socket
        multi-user.target W=docker.service sockets.target W=docker.socket
        """#),
    SystemPackage(
      name: "containerd", releases: [12],
      units: """
        containerd.service
        """,
      facts: #"""
        containerd.service a=local-fs.target a=network.target multi-user.target W=containerd.service
        """#),
    SystemPackage(
      name: "containerd", releases: [13],
      units: """
        containerd.service
        """,
      facts: #"""
        containerd.service a=dbus.service a=local-fs.target a=network.target multi-user.target
        W=containerd.service
        """#),
    SystemPackage(
      name: "ifupdown", releases: [12],
      units: """
        ifup@.service ifupdown-pre.service ifupdown-wait-online.service networking.service
        """,
      facts: #"""
        ifup@.service B=sys-subsystem-net-devices-%i.device C=shutdown.target D=no L=system.slice
        a=apparmor.service a=local-fs.target a=network-pre.target a=sys-subsystem-net-devices-%i.device
        a=systemd-sysctl.service b=network-online.target b=network.target b=shutdown.target
        ifupdown-pre.service D=no W=systemd-udevd.service a=systemd-udev-trigger.service b=network.target
        ifupdown-wait-online.service D=no I=network-online.target b=network-online.target multi-user.target
        W=networking.service network-online.target W=networking.service networking.service
        C=shutdown.target D=no W=ifupdown-pre.service W=network.target a=apparmor.service
        a=ifupdown-pre.service a=local-fs.target a=network-pre.target a=systemd-modules-load.service
        a=systemd-sysctl.service b=network-online.target b=network.target b=shutdown.target
        """#),
    SystemPackage(
      name: "ifupdown", releases: [13],
      units: """
        ifup@.service ifupdown-pre.service ifupdown-wait-online.service networking.service
        """,
      facts: #"""
        ifup@.service B=sys-subsystem-net-devices-%i.device D=no L=system.slice a=apparmor.service
        a=local-fs.target a=network-pre.target a=sys-subsystem-net-devices-%i.device
        a=systemd-sysctl.service b=network-online.target b=network.target ifupdown-pre.service D=no
        W=systemd-udevd.service a=systemd-udev-trigger.service b=network.target
        ifupdown-wait-online.service D=no I=network-online.target b=network-online.target multi-user.target
        W=networking.service network-online.target W=networking.service networking.service
        C=shutdown.target D=no W=ifupdown-pre.service W=network.target a=apparmor.service
        a=ifupdown-pre.service a=local-fs.target a=network-pre.target a=systemd-modules-load.service
        a=systemd-sysctl.service b=network-online.target b=network.target b=shutdown.target
        """#),
    SystemPackage(
      name: "network-manager", releases: [12],
      units: """
        NetworkManager-dispatcher.service NetworkManager-wait-online.service NetworkManager.service
        nm-priv-helper.service
        """,
      facts: #"""
        NetworkManager-dispatcher.service D=dbus NetworkManager-wait-online.service
        R=NetworkManager.service a=NetworkManager.service b=network-online.target NetworkManager.service
        D=dbus W=network.target a=dbus.service a=network-pre.target b=network.target multi-user.target
        W=NetworkManager.service network-online.target W=NetworkManager-wait-online.service
        nm-priv-helper.service D=dbus
        """#),
    SystemPackage(
      name: "network-manager", releases: [13],
      units: """
        NetworkManager-dispatcher.service NetworkManager-wait-online.service NetworkManager.service
        nm-priv-helper.service
        """,
      facts: #"""
        NetworkManager-dispatcher.service D=dbus NetworkManager-wait-online.service
        R=NetworkManager.service a=NetworkManager.service b=network-online.target NetworkManager.service
        B=dbus.service D=dbus W=network.target a=dbus.service a=network-pre.target b=network.target
        multi-user.target W=NetworkManager.service network-online.target
        W=NetworkManager-wait-online.service nm-priv-helper.service D=dbus
        """#),
    SystemPackage(
      name: "systemd-networkd", releases: [12],
      units: """
        systemd-networkd-wait-online.service systemd-networkd-wait-online@.service systemd-networkd.service
        systemd-networkd.socket
        """,
      facts: #"""
        multi-user.target W=systemd-networkd.service network-online.target
        W=systemd-networkd-wait-online.service sockets.target W=systemd-networkd.socket
        systemd-networkd-wait-online.service B=systemd-networkd.service C=shutdown.target D=no
        a=systemd-networkd.service b=network-online.target b=shutdown.target
        systemd-networkd-wait-online@.service B=systemd-networkd.service C=shutdown.target D=no
        I=network-online.target a=systemd-networkd.service b=network-online.target b=shutdown.target
        systemd-networkd.service C=initrd-switch-root.target C=shutdown.target D=dbus D=no W=network.target
        W=systemd-networkd.socket a=network-pre.target a=systemd-networkd.socket a=systemd-sysctl.service
        a=systemd-sysusers.service a=systemd-udevd.service b=initrd-switch-root.target b=multi-user.target
        b=network.target b=shutdown.target systemd-networkd.socket C=shutdown.target D=no b=shutdown.target
        b=sockets.target
        """#),
    SystemPackage(
      name: "systemd-networkd", releases: [13],
      units: """
        systemd-networkd-persistent-storage.service systemd-networkd-wait-online.service
        systemd-networkd-wait-online@.service systemd-networkd.service systemd-networkd.socket
        """,
      facts: #"""
        multi-user.target W=systemd-networkd.service network-online.target
        W=systemd-networkd-wait-online.service sockets.target W=systemd-networkd.socket
        systemd-networkd-persistent-storage.service B=systemd-networkd.service C=shutdown.target D=no
        a=systemd-networkd.service a=systemd-remount-fs.service b=shutdown.target
        systemd-networkd-wait-online.service B=systemd-networkd.service C=shutdown.target D=no
        a=systemd-networkd.service b=network-online.target b=shutdown.target
        systemd-networkd-wait-online@.service B=systemd-networkd.service C=shutdown.target D=no
        I=network-online.target a=systemd-networkd.service b=network-online.target b=shutdown.target
        systemd-networkd.service C=initrd-switch-root.target C=shutdown.target D=dbus D=no W=network.target
        W=systemd-networkd-persistent-storage.service W=systemd-networkd.socket a=network-pre.target
        a=systemd-networkd.socket a=systemd-sysctl.service a=systemd-sysusers.service
        a=systemd-udevd.service b=initrd-switch-root.target b=multi-user.target b=network.target
        b=shutdown.target systemd-networkd.socket C=shutdown.target D=no b=shutdown.target b=sockets.target
        """#),
    SystemPackage(
      name: "chrony", releases: [12],
      units: """
        chrony-dnssrv@.service chrony-dnssrv@.timer chrony-wait.service chrony.service
        """,
      facts: #"""
        chrony-dnssrv@.service W=network-online.target a=chrony.service a=network-online.target
        chrony-dnssrv@.timer I=timers.target chrony-wait.service I=multi-user.target R=chronyd.service
        W=time-sync.target a=chronyd.service b=time-sync.target chrony.service C=ntp.service
        C=ntpsec.service C=openntpd.service W=time-sync.target a=network.target b=time-sync.target
        multi-user.target W=chrony.service
        """#),
    SystemPackage(
      name: "chrony", releases: [13],
      units: """
        chrony-dnssrv@.service chrony-dnssrv@.timer chrony-wait.service chrony.service
        chronyd-restricted.service
        """,
      facts: #"""
        chrony-dnssrv@.service W=network-online.target a=chrony.service a=network-online.target
        chrony-dnssrv@.timer I=timers.target chrony-wait.service I=multi-user.target R=chronyd.service
        W=time-sync.target a=chronyd.service b=time-sync.target chrony.service C=ntp.service
        C=ntpsec.service C=openntpd.service chronyd-restricted.service C=chronyd.service C=ntpd.service
        C=systemd-timesyncd.service I=multi-user.target a=chronyd.service a=ntpd.service a=ntpdate.service
        a=sntp.service multi-user.target W=chrony.service
        """#),
    SystemPackage(
      name: "systemd-timesyncd", releases: [12],
      units: """
        systemd-timesyncd.service
        """,
      facts: #"""
        sysinit.target W=systemd-timesyncd.service systemd-timesyncd.service C=shutdown.target D=dbus D=no
        W=time-set.target a=systemd-sysusers.service b=shutdown.target b=sysinit.target b=time-set.target
        """#),
    SystemPackage(
      name: "systemd-timesyncd", releases: [13],
      units: """
        systemd-time-wait-sync.service systemd-timesyncd.service
        """,
      facts: #"""
        sysinit.target W=systemd-time-wait-sync.service W=systemd-timesyncd.service
        systemd-time-wait-sync.service C=shutdown.target D=no W=time-sync.target b=shutdown.target
        b=time-sync.target systemd-timesyncd.service C=shutdown.target D=dbus D=no W=time-set.target
        a=systemd-sysusers.service b=shutdown.target b=sysinit.target b=time-set.target
        """#),
    SystemPackage(
      name: "firewalld", releases: [12],
      units: """
        firewalld.service
        """,
      facts: #"""
        firewalld.service C=ebtables.service C=ip6tables.service C=ipset.service C=iptables.service
        C=nftables.service D=dbus W=network-pre.target a=dbus.service a=polkit.service b=network-pre.target
        multi-user.target W=firewalld.service
        """#),
    SystemPackage(
      name: "firewalld", releases: [13],
      units: """
        firewalld.service
        """,
      facts: #"""
        firewalld.service C=ebtables.service C=ip6tables.service C=ipset.service C=iptables.service D=dbus
        W=network-pre.target a=dbus.service a=polkit.service b=network-pre.target multi-user.target
        W=firewalld.service
        """#),
    SystemPackage(
      name: "netfilter-persistent", releases: [12, 13],
      units: """
        netfilter-persistent.service
        """,
      facts: #"""
        multi-user.target W=netfilter-persistent.service netfilter-persistent.service C=shutdown.target
        D=no W=local-fs.target W=network-pre.target W=systemd-modules-load.service a=local-fs.target
        a=systemd-modules-load.service b=network-pre.target b=shutdown.target
        """#),
    SystemPackage(
      name: "nftables", releases: [12, 13],
      units: """
        nftables.service
        """,
      facts: #"""
        nftables.service C=shutdown.target D=no I=sysinit.target W=network-pre.target b=network-pre.target
        b=shutdown.target
        """#),
    SystemPackage(
      name: "ufw", releases: [12, 13],
      units: """
        ufw.service
        """,
      facts: #"""
        multi-user.target W=ufw.service ufw.service D=no W=local-fs.target W=network-pre.target
        a=local-fs.target b=network-pre.target
        """#),
    SystemPackage(
      name: "mariadb-server", releases: [12],
      units: """
        mariadb.service mariadb.socket mariadb@.service mariadb@.socket
        """,
      facts: #"""
        mariadb.service a=network.target mariadb.socket mariadb@.service I=multi-user.target
        a=network.target mariadb@.socket I=sockets.target multi-user.target W=mariadb.service
        sockets.target W=mariadb.socket
        """#),
    SystemPackage(
      name: "mariadb-server", releases: [13],
      units: """
        mariadb-extra.socket mariadb-extra@.socket mariadb.service mariadb.socket mariadb@.service
        mariadb@.socket
        """,
      facts: #"""
        mariadb-extra.socket I=sockets.target u=mariadb.service mariadb-extra@.socket I=sockets.target
        u=mariadb@%i.service mariadb.service a=network.target mariadb.socket I=sockets.target
        mariadb@.service I=multi-user.target a=network.target mariadb@.socket I=sockets.target
        multi-user.target W=mariadb.service
        """#),
    SystemPackage(
      name: "nginx-common", releases: [12, 13],
      units: """
        nginx.service
        """,
      facts: #"""
        multi-user.target W=nginx.service nginx.service W=network-online.target a=network-online.target
        a=nss-lookup.target a=remote-fs.target
        """#),
    SystemPackage(
      name: "openssh-server", releases: [12],
      units: """
        rescue-ssh.target ssh.service ssh.socket
        """,
      facts: #"""
        multi-user.target W=ssh.service rescue-ssh.target R=network-online.target R=ssh.service
        a=network-online.target a=ssh.service ssh.service a=auditd.service a=network.target ssh.socket A=no
        I=sockets.target b=sockets.target
        """#),
    SystemPackage(
      name: "openssh-server", releases: [13],
      units: """
        rescue-ssh.target ssh.service ssh.socket sshd-keygen.service sshd@.service
        """,
      facts: #"""
        multi-user.target W=ssh.service rescue-ssh.target R=network-online.target R=ssh.service
        a=network-online.target a=ssh.service ssh.service W=sshd-keygen.service a=auditd.service
        a=network.target a=nss-user-lookup.target ssh.socket A=no I=sockets.target W=sshd-keygen.service
        b=sockets.target sshd-keygen.service b=ssh.service b=sshd.service b=sshd@.service sshd.service
        W=sshd-keygen.service sshd@.service W=sshd-keygen.service a=auditd.service a=nss-user-lookup.target
        """#),
    SystemPackage(
      name: "postgresql-common", releases: [12, 13],
      units: """
        pg_basebackup@.service pg_basebackup@.timer pg_compresswal@.service pg_compresswal@.timer
        pg_dump@.service pg_dump@.timer pg_receivewal@.service postgresql.service postgresql@.service
        """,
      facts: #"""
        multi-user.target W=postgresql.service pg_basebackup@.service M=/var/backups/postgresql
        W=postgresql@%i.service a=postgresql@%i.service pg_basebackup@.timer I=postgresql@%i.service
        pg_compresswal@.service M=/var/backups/postgresql pg_compresswal@.timer I=pg_receivewal@%i.service
        pg_dump@.service M=/var/backups/postgresql W=postgresql@%i.service a=postgresql@%i.service
        pg_dump@.timer I=postgresql@%i.service pg_receivewal@.service I=postgresql@%i.service
        M=/var/backups/postgresql W=postgresql@%i.service a=postgresql@%i.service postgresql.service
        postgresql@.service I=multi-user.target M=/etc/postgresql/%I M=/var/lib/postgresql/%I
        P=postgresql.service a=network.target b=postgresql.service
        """#),
    SystemPackage(
      name: "wireguard-tools", releases: [12, 13],
      units: """
        wg-quick.target wg-quick@.service
        """,
      facts: #"""
        wg-quick.target wg-quick@.service I=multi-user.target P=wg-quick.target W=network-online.target
        W=nss-lookup.target a=network-online.target a=nss-lookup.target
        """#),
    SystemPackage(
      name: "apparmor", releases: [12, 13],
      units: """
        apparmor.service
        """,
      facts: #"""
        apparmor.service D=no M=/var/cache/apparmor a=local-fs.target a=systemd-journald-audit.socket
        b=sysinit.target sysinit.target W=apparmor.service
        """#),
    SystemPackage(
      name: "auditd", releases: [12],
      units: """
        auditd.service
        """,
      facts: #"""
        auditd.service C=shutdown.target D=no a=local-fs.target a=systemd-tmpfiles-setup.service
        b=shutdown.target b=sysinit.target multi-user.target W=auditd.service
        """#),
    SystemPackage(
      name: "auditd", releases: [13],
      units: """
        audit-rules.service auditd.service
        """,
      facts: #"""
        audit-rules.service D=no a=local-fs.target a=systemd-tmpfiles-setup.service auditd.service
        C=shutdown.target D=no R=audit-rules.service a=audit-rules.service a=local-fs.target
        a=systemd-tmpfiles-setup.service b=shutdown.target b=sysinit.target multi-user.target
        W=audit-rules.service W=auditd.service
        """#),
    SystemPackage(
      name: "console-setup-linux", releases: [12, 13],
      units: """
        console-setup.service keyboard-setup.service
        """,
      facts: #"""
        console-setup.service D=no M=/usr a=console-screen.service a=kbd.service a=local-fs.target
        b=display-manager.service keyboard-setup.service D=no W=local-fs-pre.target b=local-fs-pre.target
        multi-user.target W=console-setup.service sysinit.target W=keyboard-setup.service
        """#),
    SystemPackage(
      name: "haveged", releases: [12],
      units: """
        haveged.service
        """,
      facts: #"""
        haveged.service D=no a=apparmor.service a=systemd-tmpfiles-setup-dev.service
        a=systemd-tmpfiles-setup.service b=shutdown.target b=sysinit.target sysinit.target
        W=haveged.service
        """#),
    SystemPackage(
      name: "haveged", releases: [13],
      units: """
        haveged.service
        """,
      facts: #"""
        haveged.service C=shutdown.target D=no a=apparmor.service a=systemd-tmpfiles-setup-dev.service
        a=systemd-tmpfiles-setup.service b=shutdown.target b=sysinit.target sysinit.target
        W=haveged.service
        """#),
    SystemPackage(
      name: "lvm2", releases: [12, 13],
      units: """
        blk-availability.service lvm2-lvmpolld.service lvm2-lvmpolld.socket lvm2-monitor.service
        """,
      facts: #"""
        blk-availability.service C=shutdown.target D=no a=fcoe.service a=iscsi-shutdown.service
        a=iscsi.service a=iscsid.service a=rbdmap.service b=shutdown.target lvm2-lvmpolld.service
        C=shutdown.target D=no R=lvm2-lvmpolld.socket a=lvm2-lvmpolld.socket b=shutdown.target
        lvm2-lvmpolld.socket C=shutdown.target D=no lvm2-monitor.service C=shutdown.target D=no
        R=dm-event.socket a=dm-event.service a=dm-event.socket b=local-fs-pre.target b=shutdown.target
        sysinit.target W=blk-availability.service W=lvm2-lvmpolld.socket W=lvm2-monitor.service
        """#),
    SystemPackage(
      name: "multipath-tools", releases: [12],
      units: """
        multipathd.service multipathd.socket
        """,
      facts: #"""
        multipathd.service C=initrd-cleanup.service C=shutdown.target D=no W=systemd-udevd-kernel.socket
        a=multipathd.socket a=systemd-remount-fs.service a=systemd-udevd-kernel.socket
        b=blk-availability.service b=initrd-cleanup.service b=local-fs-pre.target
        b=lvm2-activation-early.service b=shutdown.target multipathd.socket D=no b=sockets.target
        sockets.target W=multipathd.socket sysinit.target W=multipathd.service
        """#),
    SystemPackage(
      name: "multipath-tools", releases: [13],
      units: """
        multipathd.service multipathd.socket
        """,
      facts: #"""
        multipathd.service C=initrd-cleanup.service C=shutdown.target D=no W=modprobe@dm_multipath.service
        W=systemd-udevd-kernel.socket a=modprobe@dm_multipath.service a=multipathd.socket
        a=systemd-remount-fs.service a=systemd-udevd-kernel.socket b=blk-availability.service
        b=initrd-cleanup.service b=local-fs-pre.target b=lvm2-activation-early.service b=shutdown.target
        multipathd.socket D=no b=sockets.target sysinit.target W=multipathd.service
        """#),
    SystemPackage(
      name: "nfs-common", releases: [12],
      units: """
        auth-rpcgss-module.service nfs-client.target nfs-idmapd.service nfs-utils.service
        proc-fs-nfsd.mount rpc-gssd.service rpc-statd-notify.service rpc-statd.service rpc-svcgssd.service
        rpc_pipefs.target var-lib-nfs-rpc_pipefs.mount
        """,
      facts: #"""
        auth-rpcgss-module.service D=no W=gssproxy.service W=rpc-gssd.service b=gssproxy.service
        b=rpc-gssd.service b=rpc-svcgssd.service multi-user.target W=nfs-client.target nfs-client.target
        W=auth-rpcgss-module.service W=remote-fs-pre.target W=rpc-statd-notify.service a=gssproxy.service
        a=rpc-gssd.service a=rpc-svcgssd.service b=remote-fs-pre.target nfs-idmapd.service
        B=nfs-server.service D=no R=rpc_pipefs.target a=local-fs.target a=rpc_pipefs.target
        nfs-utils.service proc-fs-nfsd.mount remote-fs.target W=nfs-client.target rpc-gssd.service
        C=umount.target D=no P=nfs-utils.service R=rpc_pipefs.target a=rpc_pipefs.target
        rpc-statd-notify.service D=no P=nfs-utils.service W=network-online.target a=local-fs.target
        a=network-online.target a=nfs-server.service a=nss-lookup.target rpc-statd.service C=umount.target
        D=no P=nfs-utils.service R=nss-lookup.target R=rpcbind.socket W=network-online.target
        W=rpc-statd-notify.service a=network-online.target a=nss-lookup.target a=rpcbind.service
        rpc-svcgssd.service D=no P=nfs-server.service P=nfs-utils.service a=gssproxy.service
        a=local-fs.target rpc_pipefs.target R=var-lib-nfs-rpc_pipefs.mount a=var-lib-nfs-rpc_pipefs.mount
        var-lib-nfs-rpc_pipefs.mount C=umount.target D=no a=systemd-tmpfiles-setup.service
        """#),
    SystemPackage(
      name: "nfs-common", releases: [13],
      units: """
        auth-rpcgss-module.service nfs-blkmap.service nfs-client.target nfs-idmapd.service
        nfs-utils.service proc-fs-nfsd.mount rpc-gssd.service rpc-statd-notify.service rpc-statd.service
        rpc-svcgssd.service
        """,
      facts: #"""
        auth-rpcgss-module.service D=no W=gssproxy.service W=rpc-gssd.service b=gssproxy.service
        b=rpc-gssd.service b=rpc-svcgssd.service multi-user.target W=nfs-client.target nfs-blkmap.service
        C=umount.target D=no P=nfs-utils.service R=rpc_pipefs.target a=rpc_pipefs.target nfs-client.target
        W=auth-rpcgss-module.service W=nfs-blkmap.service W=remote-fs-pre.target W=rpc-statd-notify.service
        a=gssproxy.service a=rpc-gssd.service a=rpc-svcgssd.service b=remote-fs-pre.target
        nfs-idmapd.service B=nfs-server.service D=no R=rpc_pipefs.target W=network-online.target
        a=local-fs.target a=network-online.target a=rpc_pipefs.target nfs-utils.service proc-fs-nfsd.mount
        a=systemd-modules-load.service remote-fs.target W=nfs-client.target rpc-gssd.service
        C=umount.target D=no P=nfs-utils.service R=rpc_pipefs.target a=rpc_pipefs.target
        rpc-statd-notify.service D=no P=nfs-utils.service W=network-online.target a=local-fs.target
        a=network-online.target a=nfs-server.service a=nss-lookup.target rpc-statd.service C=umount.target
        D=no P=nfs-utils.service R=nss-lookup.target R=rpcbind.socket W=network-online.target
        W=rpc-statd-notify.service a=network-online.target a=nss-lookup.target a=rpcbind.service
        rpc-svcgssd.service D=no P=nfs-server.service P=nfs-utils.service a=gssproxy.service
        a=local-fs.target
        """#),
    SystemPackage(
      name: "nfs-kernel-server", releases: [12],
      units: """
        nfs-blkmap.service nfs-mountd.service nfs-server.service nfsdcld.service
        """,
      facts: #"""
        multi-user.target W=nfs-server.service nfs-blkmap.service C=umount.target D=no P=nfs-utils.service
        R=rpc_pipefs.target a=rpc_pipefs.target nfs-client.target W=nfs-blkmap.service nfs-mountd.service
        B=nfs-server.service D=no R=proc-fs-nfsd.mount W=network-online.target a=local-fs.target
        a=network-online.target a=proc-fs-nfsd.mount a=rpcbind.socket nfs-server.service D=no
        R=network.target R=nfs-mountd.service R=proc-fs-nfsd.mount W=auth-rpcgss-module.service
        W=network-online.target W=nfs-idmapd.service W=nfsdcld.service W=rpc-statd-notify.service
        W=rpc-statd.service W=rpc-svcgssd.service W=rpcbind.socket a=gssproxy.service a=local-fs.target
        a=network-online.target a=nfs-idmapd.service a=nfs-mountd.service a=nfsdcld.service
        a=proc-fs-nfsd.mount a=rpc-gssd.service a=rpc-statd.service a=rpc-svcgssd.service a=rpcbind.socket
        b=rpc-statd-notify.service nfsdcld.service C=umount.target D=no R=proc-fs-nfsd.mount
        R=rpc_pipefs.target a=proc-fs-nfsd.mount a=rpc_pipefs.target
        """#),
    SystemPackage(
      name: "nfs-kernel-server", releases: [13],
      units: """
        fsidd.service nfs-mountd.service nfs-server.service nfsdcld.service
        """,
      facts: #"""
        fsidd.service a=local-fs.target b=nfs-mountd.service b=nfs-server.service multi-user.target
        W=nfs-server.service nfs-mountd.service B=nfs-server.service D=no R=proc-fs-nfsd.mount
        W=network-online.target a=local-fs.target a=network-online.target a=proc-fs-nfsd.mount
        a=rpcbind.socket nfs-server.service D=no R=network.target R=nfs-mountd.service R=proc-fs-nfsd.mount
        W=auth-rpcgss-module.service W=network-online.target W=nfs-idmapd.service W=nfsdcld.service
        W=rpc-statd-notify.service W=rpc-statd.service W=rpc-svcgssd.service W=rpcbind.socket
        a=gssproxy.service a=local-fs.target a=network-online.target a=nfs-idmapd.service
        a=nfs-mountd.service a=nfsdcld.service a=proc-fs-nfsd.mount a=rpc-gssd.service a=rpc-statd.service
        a=rpc-svcgssd.service a=rpcbind.socket b=rpc-statd-notify.service nfsdcld.service C=umount.target
        D=no R=proc-fs-nfsd.mount R=rpc_pipefs.target a=proc-fs-nfsd.mount a=rpc_pipefs.target
        a=systemd-remount-fs.service
        """#),
    SystemPackage(
      name: "open-iscsi", releases: [12],
      units: """
        iscsid.service iscsid.socket open-iscsi.service
        """,
      facts: #"""
        iscsid.service C=shutdown.target D=no I=sysinit.target W=network-online.target
        W=remote-fs-pre.target a=network-online.target a=network.target b=remote-fs-pre.target
        b=shutdown.target iscsid.socket open-iscsi.service C=shutdown.target D=no W=network-online.target
        W=remote-fs-pre.target a=iscsid.service a=network-online.target b=remote-fs-pre.target
        b=shutdown.target sockets.target W=iscsid.socket sysinit.target W=open-iscsi.service
        """#),
    SystemPackage(
      name: "open-iscsi", releases: [13],
      units: """
        iscsid.service iscsid.socket open-iscsi.service
        """,
      facts: #"""
        iscsid.service C=shutdown.target D=no I=sysinit.target W=network-online.target
        W=remote-fs-pre.target a=network-online.target a=network.target a=run-lock.mount
        b=remote-fs-pre.target b=shutdown.target iscsid.socket open-iscsi.service C=shutdown.target D=no
        W=network-online.target W=remote-fs-pre.target a=iscsid.service a=network-online.target
        b=remote-fs-pre.target b=shutdown.target sockets.target W=iscsid.socket sysinit.target
        W=open-iscsi.service
        """#),
    SystemPackage(
      name: "openvswitch-switch", releases: [12, 13],
      units: """
        openvswitch-switch.service ovs-record-hostname.service ovs-vswitchd.service ovsdb-server.service
        """,
      facts: #"""
        multi-user.target W=openvswitch-switch.service openvswitch-switch.service P=network.target
        R=ovs-vswitchd.service R=ovsdb-server.service a=network-pre.target a=ovs-vswitchd.service
        a=ovsdb-server.service b=network.target ovs-record-hostname.service R=network-online.target
        R=ovs-vswitchd.service R=ovsdb-server.service a=network-online.target a=ovs-vswitchd.service
        a=ovsdb-server.service ovs-vswitchd.service D=no P=openvswitch-switch.service
        R=ovsdb-server.service a=network-pre.target a=ovsdb-server.service a=systemd-udev-settle.service
        b=network.target b=networking.service ovsdb-server.service D=no P=openvswitch-switch.service
        a=dpdk.service a=local-fs.target a=network-pre.target a=systemd-journald.socket b=network.target
        b=networking.service
        """#),
    SystemPackage(
      name: "plymouth", releases: [12],
      units: """
        plymouth-halt.service plymouth-kexec.service plymouth-poweroff.service plymouth-quit-wait.service
        plymouth-quit.service plymouth-read-write.service plymouth-reboot.service plymouth-start.service
        plymouth-switch-root-initramfs.service plymouth-switch-root.service
        systemd-ask-password-plymouth.path systemd-ask-password-plymouth.service
        """,
      facts: #"""
        halt.target W=plymouth-halt.service W=plymouth-switch-root-initramfs.service
        initrd-switch-root.target W=plymouth-start.service W=plymouth-switch-root.service kexec.target
        W=plymouth-kexec.service W=plymouth-switch-root-initramfs.service multi-user.target
        W=plymouth-quit-wait.service W=plymouth-quit.service plymouth-halt.service D=no
        a=display-manager.service a=getty@tty1.service a=plymouth-start.service b=systemd-halt.service
        plymouth-kexec.service D=no a=display-manager.service a=getty@tty1.service a=plymouth-start.service
        b=systemd-kexec.service plymouth-poweroff.service D=no a=display-manager.service
        a=getty@tty1.service a=plymouth-start.service b=systemd-poweroff.service plymouth-quit-wait.service
        a=plymouth-start.service a=rc-local.service a=systemd-user-sessions.service plymouth-quit.service
        a=plymouth-start.service a=rc-local.service a=systemd-user-sessions.service
        plymouth-read-write.service D=no a=local-fs.target b=sysinit.target plymouth-reboot.service D=no
        a=display-manager.service a=getty@tty1.service a=plymouth-start.service b=systemd-reboot.service
        plymouth-start.service D=no W=systemd-ask-password-plymouth.path a=keyboard-setup.service
        a=systemd-udev-trigger.service a=systemd-udevd.service b=systemd-ask-password-plymouth.service
        plymouth-switch-root-initramfs.service C=dracut-shutdown.service D=no a=dracut-shutdown.service
        a=plymouth-halt.service a=plymouth-kexec.service a=plymouth-poweroff.service
        a=plymouth-reboot.service plymouth-switch-root.service D=no b=initrd-switch-root.service
        poweroff.target W=plymouth-poweroff.service W=plymouth-switch-root-initramfs.service reboot.target
        W=plymouth-reboot.service W=plymouth-switch-root-initramfs.service sysinit.target
        W=plymouth-read-write.service W=plymouth-start.service systemd-ask-password-plymouth.path
        C=shutdown.target D=no a=plymouth-start.service b=basic.target b=shutdown.target
        systemd-ask-password-plymouth.service C=shutdown.target D=no a=plymouth-start.service
        b=shutdown.target
        """#),
    SystemPackage(
      name: "plymouth", releases: [13],
      units: """
        plymouth-halt.service plymouth-kexec.service plymouth-poweroff.service plymouth-quit-wait.service
        plymouth-quit.service plymouth-read-write.service plymouth-reboot.service plymouth-start.service
        plymouth-switch-root-initramfs.service plymouth-switch-root.service
        systemd-ask-password-plymouth.path systemd-ask-password-plymouth.service
        """,
      facts: #"""
        halt.target W=plymouth-halt.service W=plymouth-switch-root-initramfs.service
        initrd-switch-root.target W=plymouth-start.service W=plymouth-switch-root.service kexec.target
        W=plymouth-kexec.service W=plymouth-switch-root-initramfs.service multi-user.target
        W=plymouth-quit-wait.service W=plymouth-quit.service plymouth-halt.service D=no
        a=display-manager.service a=getty@tty1.service a=plymouth-start.service b=systemd-halt.service
        plymouth-kexec.service D=no a=display-manager.service a=getty@tty1.service a=plymouth-start.service
        b=systemd-kexec.service plymouth-poweroff.service D=no a=display-manager.service
        a=getty@tty1.service a=plymouth-start.service b=systemd-poweroff.service plymouth-quit-wait.service
        a=plymouth-start.service a=rc-local.service a=systemd-user-sessions.service plymouth-quit.service
        a=plymouth-start.service a=rc-local.service a=systemd-user-sessions.service
        plymouth-read-write.service D=no a=local-fs.target b=sysinit.target plymouth-reboot.service D=no
        a=display-manager.service a=getty@tty1.service a=plymouth-start.service b=systemd-reboot.service
        plymouth-start.service D=no W=systemd-ask-password-plymouth.path a=keyboard-setup.service
        a=systemd-udev-trigger.service a=systemd-udevd.service b=systemd-ask-password-plymouth.service
        plymouth-switch-root-initramfs.service C=dracut-shutdown.service D=no a=dracut-shutdown.service
        a=mkinitcpio-generate-shutdown-ramfs.service a=plymouth-halt.service a=plymouth-kexec.service
        a=plymouth-poweroff.service a=plymouth-reboot.service plymouth-switch-root.service D=no
        b=initrd-switch-root.service poweroff.target W=plymouth-poweroff.service
        W=plymouth-switch-root-initramfs.service reboot.target W=plymouth-reboot.service
        W=plymouth-switch-root-initramfs.service sysinit.target W=plymouth-read-write.service
        W=plymouth-start.service systemd-ask-password-plymouth.path C=shutdown.target D=no
        a=plymouth-start.service b=basic.target b=shutdown.target systemd-ask-password-plymouth.service
        C=shutdown.target D=no a=plymouth-start.service b=shutdown.target
        """#),
    SystemPackage(
      name: "resolvconf", releases: [12, 13],
      units: """
        resolvconf-pull-resolved.path resolvconf-pull-resolved.service resolvconf.service
        """,
      facts: #"""
        resolvconf-pull-resolved.path resolvconf-pull-resolved.service a=systemd-resolved.service
        resolvconf.service D=no W=network-pre.target a=systemd-tmpfiles-setup.service b=network-pre.target
        sysinit.target W=resolvconf.service systemd-resolved.service W=resolvconf-pull-resolved.path
        W=resolvconf-pull-resolved.service
        """#),
    SystemPackage(
      name: "rpcbind", releases: [12, 13],
      units: """
        rpcbind.service rpcbind.socket
        """,
      facts: #"""
        multi-user.target W=rpcbind.service rpcbind.service D=no M=/run/rpcbind R=rpcbind.socket
        W=remote-fs-pre.target W=rpcbind.target a=systemd-tmpfiles-setup.service b=remote-fs-pre.target
        b=rpcbind.target rpcbind.socket D=no sockets.target W=rpcbind.socket
        """#),
    SystemPackage(
      name: "zfsutils-linux", releases: [12],
      units: """
        zfs-import-cache.service zfs-import-scan.service zfs-import.target zfs-load-module.service
        zfs-mount.service zfs-scrub-monthly@.timer zfs-scrub-weekly@.timer zfs-scrub@.service
        zfs-share.service zfs-volume-wait.service zfs-volumes.target zfs.target
        """,
      facts: #"""
        multi-user.target W=zfs.target zfs-import-cache.service D=no R=systemd-udev-settle.service
        R=zfs-load-module.service a=cryptsetup.target a=multipathd.service a=systemd-remount-fs.service
        a=systemd-udev-settle.service a=zfs-load-module.service b=zfs-import.target zfs-import-scan.service
        D=no R=systemd-udev-settle.service R=zfs-load-module.service a=cryptsetup.target
        a=multipathd.service a=systemd-udev-settle.service b=zfs-import.target zfs-import.target
        W=zfs-import-cache.service W=zfs-import-scan.service b=dracut-mount.service zfs-load-module.service
        D=no R=systemd-udev-settle.service a=cryptsetup.target a=systemd-remount-fs.service
        a=systemd-udev-settle.service b=dracut-mount.service zfs-mount.service D=no
        W=zfs-load-module.service a=systemd-remount-fs.service a=systemd-udev-settle.service
        a=zfs-import.target b=local-fs.target zfs-scrub-monthly@.timer I=timers.target
        u=zfs-scrub@%i.service zfs-scrub-weekly@.timer I=timers.target u=zfs-scrub@%i.service
        zfs-scrub@.service R=zfs.target a=zfs.target zfs-share.service P=nfs-kernel-server.service
        P=nfs-server.service P=smb.service W=zfs-mount.service a=nfs-kernel-server.service
        a=nfs-server.service a=smb.service a=zfs-mount.service b=rpc-statd-notify.service
        zfs-volume-wait.service D=no a=systemd-udev-settle.service a=zfs-import.target zfs-volumes.target
        R=zfs-volume-wait.service W=zfs-volume-wait.service a=zfs-volume-wait.service zfs.target
        W=zfs-import.target W=zfs-load-module.service W=zfs-mount.service W=zfs-share.service
        W=zfs-volumes.target
        """#),
    SystemPackage(
      name: "zfsutils-linux", releases: [13],
      units: """
        zfs-import-cache.service zfs-import-scan.service zfs-import.target zfs-load-module.service
        zfs-mount.service zfs-mount@.service zfs-scrub-monthly@.timer zfs-scrub-weekly@.timer
        zfs-scrub@.service zfs-share.service zfs-trim-monthly@.timer zfs-trim-weekly@.timer
        zfs-trim@.service zfs-volume-wait.service zfs-volumes.target zfs.target
        """,
      facts: #"""
        multi-user.target W=zfs.target zfs-import-cache.service D=no R=zfs-load-module.service
        W=systemd-udev-settle.service a=cryptsetup.target a=multipathd.service
        a=systemd-modules-load.service a=systemd-remount-fs.service a=systemd-udev-settle.service
        a=systemd-udev-trigger.service a=zfs-load-module.service b=zfs-import.target
        zfs-import-scan.service D=no R=zfs-load-module.service W=systemd-udev-settle.service
        a=cryptsetup.target a=multipathd.service a=systemd-modules-load.service
        a=systemd-udev-settle.service a=systemd-udev-trigger.service a=zfs-load-module.service
        b=zfs-import.target zfs-import.target W=zfs-import-cache.service W=zfs-import-scan.service
        b=dracut-mount.service zfs-load-module.service D=no R=systemd-udev-settle.service
        a=cryptsetup.target a=systemd-remount-fs.service a=systemd-udev-settle.service
        b=dracut-mount.service zfs-mount.service C=umount.target D=no W=zfs-load-module.service
        a=systemd-remount-fs.service a=zfs-import.target a=zfs-load-module.service b=local-fs.target
        b=umount.target zfs-mount@.service C=umount.target D=no I=zfs.target a=systemd-remount-fs.service
        a=zfs-import.target a=zfs-mount.service b=local-fs.target b=umount.target zfs-scrub-monthly@.timer
        I=timers.target u=zfs-scrub@%i.service zfs-scrub-weekly@.timer I=timers.target
        u=zfs-scrub@%i.service zfs-scrub@.service R=zfs.target a=zfs.target zfs-share.service
        P=nfs-kernel-server.service P=nfs-server.service P=smb.service W=zfs-mount.service a=smb.service
        a=zfs-mount.service b=nfs-kernel-server.service b=nfs-server.service b=rpc-statd-notify.service
        zfs-trim-monthly@.timer I=timers.target u=zfs-trim@%i.service zfs-trim-weekly@.timer
        I=timers.target u=zfs-trim@%i.service zfs-trim@.service R=zfs.target a=zfs.target
        zfs-volume-wait.service D=no a=zfs-import.target zfs-volumes.target R=zfs-volume-wait.service
        W=zfs-volume-wait.service a=zfs-volume-wait.service zfs.target W=zfs-import.target
        W=zfs-load-module.service W=zfs-mount.service W=zfs-share.service W=zfs-volumes.target
        """#),
    SystemPackage(
      name: "sssd-common", releases: [12],
      units: """
        sssd-autofs.service sssd-autofs.socket sssd-nss.service sssd-nss.socket sssd-pam-priv.socket
        sssd-pam.service sssd-pam.socket sssd-ssh.service sssd-ssh.socket sssd-sudo.service
        sssd-sudo.socket sssd.service
        """,
      facts: #"""
        multi-user.target W=sssd.service sssd-autofs.service B=sssd.service a=sssd.service
        sssd-autofs.socket B=sssd.service C=shutdown.target D=no a=sssd.service sssd-nss.service
        B=sssd.service a=sssd.service sssd-nss.socket B=sssd.service C=shutdown.target D=no a=sssd.service
        b=sssd-autofs.socket b=sssd-pac.socket b=sssd-pam.socket b=sssd-ssh.socket b=sssd-sudo.socket
        sssd-pam-priv.socket B=sssd-pam.socket B=sssd.service C=shutdown.target D=no a=sssd.service
        u=sssd-pam.service sssd-pam.service B=sssd.service a=sssd.service sssd-pam.socket
        B=sssd-pam-priv.socket B=sssd.service C=shutdown.target D=no a=sssd.service sssd-ssh.service
        B=sssd.service a=sssd.service sssd-ssh.socket B=sssd.service C=shutdown.target D=no a=sssd.service
        sssd-sudo.service B=sssd.service a=sssd.service sssd-sudo.socket B=sssd.service C=shutdown.target
        D=no a=sssd.service sssd.service W=nss-user-lookup.target W=sssd-autofs.socket W=sssd-nss.socket
        W=sssd-pam-priv.socket W=sssd-pam.socket W=sssd-ssh.socket W=sssd-sudo.socket
        b=nss-user-lookup.target b=systemd-user-sessions.service
        """#),
    SystemPackage(
      name: "sssd-common", releases: [13],
      units: """
        sssd-autofs.service sssd-autofs.socket sssd-nss.service sssd-nss.socket sssd-pam.service
        sssd-pam.socket sssd-ssh.service sssd-ssh.socket sssd-sudo.service sssd-sudo.socket sssd.service
        """,
      facts: #"""
        multi-user.target W=sssd.service sssd-autofs.service B=sssd.service a=sssd.service
        sssd-autofs.socket B=sssd.service C=shutdown.target D=no a=sssd.service sssd-nss.service
        B=sssd.service a=sssd.service sssd-nss.socket B=sssd.service C=shutdown.target D=no a=sssd.service
        b=sssd-autofs.socket b=sssd-pac.socket b=sssd-pam.socket b=sssd-ssh.socket b=sssd-sudo.socket
        sssd-pam.service B=sssd.service a=sssd.service sssd-pam.socket B=sssd.service C=shutdown.target
        D=no a=sssd.service sssd-ssh.service B=sssd.service a=sssd.service sssd-ssh.socket B=sssd.service
        C=shutdown.target D=no a=sssd.service sssd-sudo.service B=sssd.service a=sssd.service
        sssd-sudo.socket B=sssd.service C=shutdown.target D=no a=sssd.service sssd.service
        W=nss-user-lookup.target W=sssd-autofs.socket W=sssd-nss.socket W=sssd-pam.socket W=sssd-ssh.socket
        W=sssd-sudo.socket b=nss-user-lookup.target b=systemd-user-sessions.service
        """#),
    SystemPackage(
      name: "unbound", releases: [12, 13],
      units: """
        unbound-resolvconf.service unbound.service
        """,
      facts: #"""
        multi-user.target W=unbound.service unbound-resolvconf.service P=unbound.service a=unbound.service
        unbound.service W=nss-lookup.target W=unbound-resolvconf.service a=network.target
        b=nss-lookup.target
        """#),
    SystemPackage(
      name: "winbind", releases: [12],
      units: """
        winbind.service
        """,
      facts: #"""
        multi-user.target W=winbind.service winbind.service a=network.target a=nmbd.service
        """#),
    SystemPackage(
      name: "winbind", releases: [13],
      units: """
        winbind.service
        """,
      facts: #"""
        multi-user.target W=winbind.service winbind.service a=network.target a=nmbd.service
        b=nss-user-lookup.target
        """#),
  ]
}
