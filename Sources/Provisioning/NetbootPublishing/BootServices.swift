internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import SystemdUnits

/// The units that keep a boot server running, and the script that enables them. They name this host's program and user,
/// so they are in `state/systemd`, and not in a generation.
struct BootServices {
  /// Absolute.
  let root: String
  let secrets: String
  let plan: BootPlan

  private var hasDHCP: Bool { plan.dhcp != .off }
  private var directory: String { root + "/state/systemd" }
  private static let dhcpUnit: String = "imagegen-boot-dhcp.service"
  private static let log: String = "/var/log/imagegen-boot/reports.log"

  /// - Returns: The command that enables them, unless systemd has them as they are now.
  func write() throws(HostError) -> String? {
    let (program, store): (String, String) = (try HostProgram.ownPath(), WorkingFolder().absolute(secrets))
    // A unit file has no spelling for such a path.
    guard [root, program, store].allSatisfy({ UnitQuoting.listWord($0) != nil }) else { return nil }
    let units: [(name: String, text: String)] =
      (hasDHCP ? [(Self.dhcpUnit, dhcp)] : []) + [
        ("imagegen-boot-http.service", http),
        (
          "imagegen-boot-reports.service",
          reports(program, store, user: try HostFile.status(root + "/state")?.owner ?? 0)
        ),
        ("imagegen-boot-reload.path", watch), ("imagegen-boot-reload.service", reload),
      ]
    let command: String = "sudo sh " + shellWord(directory + "/boot-server")
    let script: String =
      "root=\(shellWord(root)) program=\(shellWord(program)) self=\(shellWord(command))\n"
      + "http_port=\(plan.httpPort) former_ports='\(plan.httpPorts.dropFirst().map(String.init).joined(separator: " "))'\n"
      + Resource.bootServer
    try HostFile.makeDirectories(directory, mode: 0o755)
    if !hasDHCP { try HostFile.removeTree(directory + "/" + Self.dhcpUnit) }
    for (name, text) in units + [("nginx.conf", nginx), ("boot-server", script)]
    where !Self.has(text, at: "\(directory)/\(name)") {
      try HostFile.write(Array(text.utf8), to: "\(directory)/\(name)", mode: 0o644)
    }
    let isEnabled: Bool = units.allSatisfy { Self.has($0.text, at: "/etc/systemd/system/" + $0.name) }
    return isEnabled ? nil : command + " enable"
  }

  private static func has(_ text: String, at path: String) -> Bool {
    (try? HostFile.read(path, limit: 1 << 20)) == Array(text.utf8)
  }

  private func listed(_ path: String) -> String { UnitQuoting.listWord(path) ?? "" }

  private func unit(_ description: String, after: String, service: String) -> String {
    """
    # Written by imagegen.
    [Unit]
    Description=\(description) of imagegen's boot server
    \(after)
    RequiresMountsFor=\(listed(root))
    StartLimitIntervalSec=0

    [Service]
    \(service)
    Restart=always
    RestartSec=2
    \(Self.sandbox)

    [Install]
    WantedBy=multi-user.target

    """
  }

  private static let online: String = "Wants=network-online.target\nAfter=network-online.target"

  private static let sandbox: String = """
    NoNewPrivileges=yes
    ProtectSystem=strict
    PrivateTmp=yes
    PrivateDevices=yes
    ProtectClock=yes
    ProtectControlGroups=yes
    ProtectHostname=yes
    ProtectKernelLogs=yes
    ProtectKernelModules=yes
    ProtectKernelTunables=yes
    ProtectProc=invisible
    RestrictNamespaces=yes
    RestrictRealtime=yes
    RestrictSUIDSGID=yes
    RemoveIPC=yes
    LockPersonality=yes
    MemoryDenyWriteExecute=yes
    SystemCallArchitectures=native
    SystemCallFilter=@system-service
    SystemCallErrorNumber=EPERM
    """

  /// SIGHUP reads the machines again but not the configuration, so a reload ends dnsmasq if that has changed.
  private var dhcp: String {
    let (published, used) = (root + "/current/dhcp/dnsmasq.conf", "/run/imagegen-boot-dhcp/dnsmasq.conf")
    let addresses = plan.listeningAddresses.map { "--listen-address=\($0)" }
    let words: [String] = [
      "/usr/sbin/dnsmasq", "--keep-in-foreground", "--conf-file=" + used, "--bind-dynamic", "--pid-file=",
      "--log-facility=-", "--dhcp-leasefile=/var/lib/imagegen-boot-dhcp/leases",
    ]
    let reload: [String] = [
      "/bin/sh", "-c", "if cmp -s \"$0\" \"$1\"; then kill -HUP $MAINPID; else kill $MAINPID; fi", published,
      used,
    ]
    return unit(
      "DHCP and TFTP", after: Self.online,
      service: """
        Type=exec
        ExecStartPre=\(UnitQuoting.execLine(["/bin/cp", published, used]))
        ExecStart=\(UnitQuoting.execLine(words + addresses))
        ExecReload=\(UnitQuoting.execLine(reload))
        DynamicUser=yes
        RuntimeDirectory=imagegen-boot-dhcp
        StateDirectory=imagegen-boot-dhcp
        ProtectHome=tmpfs
        BindReadOnlyPaths=\(listed(root))
        CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_BIND_SERVICE CAP_NET_RAW
        AmbientCapabilities=CAP_NET_ADMIN CAP_NET_BIND_SERVICE CAP_NET_RAW
        RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
        """)
  }

  /// Not a dynamic user, whose logs only root could read. The log exists before the reports are followed.
  private var http: String {
    unit(
      "HTTP", after: Self.online,
      service: """
        Type=exec
        ExecStartPre=/usr/bin/touch \(Self.log)
        ExecStart=\(UnitQuoting.execLine(["/usr/sbin/nginx", "-e", "stderr", "-c", directory + "/nginx.conf"]))
        ExecReload=/bin/sh -c "kill -HUP $$MAINPID"
        KillSignal=SIGQUIT
        KillMode=mixed
        User=www-data
        RuntimeDirectory=imagegen-boot-http
        LogsDirectory=imagegen-boot
        ProtectHome=tmpfs
        BindReadOnlyPaths=\(listed(root))
        CapabilityBoundingSet=CAP_NET_BIND_SERVICE
        AmbientCapabilities=CAP_NET_BIND_SERVICE
        RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
        """)
  }

  /// Only reports go to a file, which so needs no rotation.
  private var nginx: String {
    let places: [String] = ["client_body", "fastcgi", "proxy", "scgi", "uwsgi"].map {
      "  \($0)_temp_path /run/imagegen-boot-http;"
    }
    return """
      # For imagegen-boot-http.service. Written by imagegen.
      daemon off;
      pid /run/imagegen-boot-http/nginx.pid;
      error_log stderr;
      events {}
      http {
      \(places.joined(separator: "\n"))
        server_tokens off;
        map $uri $imagegen_report { ~^/report/ 1; default 0; }
        access_log \(Self.log) combined if=$imagegen_report;
        access_log syslog:server=unix:/dev/log,nohostname combined;
        include \(ServerPaths.word(root + "/current/dhcp/nginx.conf"));
      }

      """
  }

  /// As the root's owner, who may read the release keys that sign a generation.
  private func reports(_ program: String, _ store: String, user: UInt32) -> String {
    let words: [String] = [
      program, "boot", "reports", Self.log, "--follow", "--to", root, "--secrets", store,
    ]
    return unit(
      "Installation reports", after: "Wants=imagegen-boot-http.service\nAfter=imagegen-boot-http.service",
      service: """
        Type=exec
        ExecStart=\(UnitQuoting.execLine(words))
        User=\(user)
        ProtectHome=read-only
        BindPaths=\(listed(root))
        BindReadOnlyPaths=\(listed(program)) \(listed("-" + store))
        PrivateNetwork=yes
        CapabilityBoundingSet=
        RestrictAddressFamilies=AF_UNIX
        """)
  }

  /// That file is written after each switch to a generation.
  private var watch: String {
    """
    # Written by imagegen.
    [Unit]
    Description=New generations of imagegen's boot server

    [Path]
    PathChanged=\(UnitQuoting.plain(root + "/state/publish.jsonl"))

    [Install]
    WantedBy=multi-user.target

    """
  }

  private var reload: String {
    """
    # Written by imagegen.
    [Unit]
    Description=Let imagegen's boot server read a new generation
    StartLimitIntervalSec=0

    [Service]
    Type=oneshot
    ExecStart=/usr/bin/systemctl --no-block try-reload-or-restart \(hasDHCP ? Self.dhcpUnit + " " : "")imagegen-boot-http.service
    ProtectHome=yes
    PrivateNetwork=yes
    CapabilityBoundingSet=
    RestrictAddressFamilies=AF_UNIX
    \(Self.sandbox)

    """
  }
}

extension BootPlan {
  /// The settings that the boot server's units and their script depend on.
  var unitSettings: (DHCPMode, [IPAddress], [Int]) { (dhcp, listeningAddresses, httpPorts) }
}
