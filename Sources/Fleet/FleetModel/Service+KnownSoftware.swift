internal import Diagnostics

extension Service {
  /// The units of well-known packages and modules that keep nothing which a new server would miss.
  private static let statelessUnits: Set<String> = [
    "apache2.service", "caddy.service", "chrony.service", "chronyd.service", "cron.service", "fstrim.timer",
    "haproxy.service", "httpd.service", "memcached.service", "nftables.service", "nginx.service",
    "qemu-guest-agent.service", "smartd.service", "smartmontools.service", "ssh.service", "ssh.socket",
    "sshd.service", "systemd-resolved.service", "systemd-timesyncd.service", "unattended-upgrades.service",
  ]

  /// The programs of well-known databases.
  private static let databasePrograms: Set<String> = [
    "clickhouse-server", "cockroach", "etcd", "influxd", "keydb-server", "mariadbd", "mongod", "mysqld",
    "postgres", "redis-server", "slapd", "valkey-server",
  ]

  /// The names of well-known images of databases, without their registry, owner and tag.
  private static let databaseImages: Set<String> = [
    "clickhouse-server", "cockroach", "couchdb", "etcd", "influxdb", "keydb", "mariadb", "mongo", "mysql",
    "pgvector", "postgis", "postgres", "redis", "timescaledb", "valkey",
  ]

  /// Whether it is an existing unit that is known to keep no data, unless the profile says that it does.
  public var isKnownToBeStateless: Bool {
    guard let unit = existingUnit?.value, declaresData != true else { return false }
    return Self.statelessUnits.contains(unit) || unit.hasSuffix("-exporter.service")
  }

  /// Whether it runs a well-known database as its own program or container.
  public var runsKnownDatabase: Bool {
    if case .registry(let reference)? = container?.step?.image {
      let name = reference.description.prefix { $0 != "@" }.split(separator: "/").last?.prefix { $0 != ":" }
      return Self.databaseImages.contains(String(name ?? ""))
    }
    guard case .program(let name)? = command.first?.content.value,
      let path = programs.first(where: { $0.name.value == name })?.path.value.description
    else { return false }
    return path.split(separator: "/").last.map { Self.databasePrograms.contains(String($0)) } ?? false
  }
}
