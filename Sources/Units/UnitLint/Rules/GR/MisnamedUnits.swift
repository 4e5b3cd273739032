import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR049: names that another package could have, and that in practice are mistakes.
enum MisnamedUnits {
  static let rule = Rule(
    "GR049", "misnamed-unit", .warning,
    finds: """
      A dependency on NAME.target where the unit is NAME.service, on a wrong name of one of systemd's units, or on \
      the name of one of the project's units without its first words, its last words or its @.
      """,
    why:
      "systemd silently ignores an order or a Wants= for a unit that does not exist, and a Requires= fails the start.",
    example: "[Unit]\nAfter=redis.target\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nAfter=redis.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "Another package has a unit of that name.")

  static let unitRule = UnitRule(
    rule,
    .settings(of: SettingKey.dependencies + [.wantedBy, .requiredBy, .upheldBy]) { item, report in
      let context = item.context
      for text in item.names where context.set.index(of: text) == nil {
        guard let name = UnitName(text), !context.stock.has(name),
          let meant = meant(by: name, item) ?? ShortenedNames.whole(name, item),
          !context.stock.isInProject(text), !isReported(name, as: meant, item),
          !item.owner.lists(meant, in: item.setting.key)
        else { continue }
        report.add(
          item.atWord(
            text, rule, "\(text) in \(item.setting.name)= is probably not the name of a unit",
            help: "did you mean \(meant)?"))
      }
    })

  /// Whether another rule reports the name.
  private static func isReported(_ name: UnitName, as meant: String, _ item: SettingCase) -> Bool {
    guard !item.context.mayExist(name) else { return false }
    guard let kind = item.setting.key?.dependency else { return true }
    if kind.isOrdering { return item.context.nearestUnit(to: name) == meant }
    return kind.isMandatory || [.wants, .upholds, .onFailure, .onSuccess].contains(kind)
  }

  private static func meant(by name: UnitName, _ item: SettingCase) -> String? {
    let context = item.context
    if let known = mistakes[name.description] {
      return context.isUser && UnitName(known).map(context.stock.has) != true ? nil : known
    }
    // Targets that existed once are GR027's.
    guard name.type == .target, !NetworkOrder.gone.contains(name.description),
      let service = UnitName(name.withoutType + ".service")
    else { return nil }
    if let index = context.set.index(of: service.description) {
      // A build may make the target that a service names as its own.
      let unit = context.set.units[index]
      let isItsOwn = unit.settings.contains { $0.value.contains(name.description) }
      return isItsOwn || !unit.hasFile ? nil : service.description
    }
    return context.stock.has(service) || daemons.contains(name.withoutType) ? service.description : nil
  }

  private static let mistakes = [
    "base.target": "basic.target", "multi.target": "multi-user.target",
    "online.target": "network-online.target",
    "networking-online.target": "network-online.target", "networking.target": "network.target",
    "rc.local.service": "rc-local.service", "systemd-network.service": "systemd-networkd.service",
    "systemd-networks.service": "systemd-networkd.service",
    "systemd-resolve.service": "systemd-resolved.service",
    "systemd-user-session.service": "systemd-user-sessions.service", "time.target": "time-sync.target",
    "udev.target": "systemd-udevd.service",
  ]

  /// Widespread daemons for which no distribution has a target. PostgreSQL has one on NixOS.
  static let daemons: Set = [
    "apache2", "chronyd", "containerd", "dnsmasq", "docker", "elasticsearch", "fail2ban", "firewalld",
    "haproxy", "httpd", "mariadb", "memcached", "mongod", "mongodb", "mosquitto", "mysql", "mysqld", "nginx",
    "postfix", "rabbitmq-server", "redis", "redis-server", "rsyslog", "ssh", "sshd", "sssd",
  ]
}
