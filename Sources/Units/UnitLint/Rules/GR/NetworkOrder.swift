import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR023, GR026, GR027
enum NetworkOrder {
  static let idle = Rule(
    "GR023", "after-unit-that-nobody-starts", .warning,
    finds: "A unit in After= or Before= that exists but that nothing starts.",
    why: "systemd only orders units that both start, so this line has no effect.",
    example: "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nWants=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "Someone starts the other unit by hand, and the order matters then.")

  static let dialsOut = Rule(
    "GR026", "network-target-is-not-online", .note,
    finds: "After=network.target in a service that connects to another host as soon as it starts.",
    why: """
      network.target only means that network management has started. If the address is assigned late, the \
      first connection fails.
      """,
    example:
      "[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/agent --server https://hub.example.org\n"
      + "[Install]\nWantedBy=multi-user.target",
    instead: "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\n"
      + "ExecStart=/bin/agent --server https://hub.example.org\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "The program retries until the network is up.")

  static let obsolete = Rule(
    "GR027", "obsolete-unit", .note,
    finds: "A dependency on an obsolete unit, such as syslog.target, dbus.target or runlevel3.target.",
    why: "systemd has removed the unit, or keeps its name only as an old alias. The line misleads readers.",
    example: "[Unit]\nAfter=syslog.target network.target\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/true")

  static let rules = [
    UnitRule(
      idle, traits: [.missesDependency], .settings(of: [.before, .after], checkIdle)),
    UnitRule(
      dialsOut, traits: [.missesDependency], .unit(checkDialsOut)),
    UnitRule(
      obsolete,
      .values(of: [.units], checkObsolete)),
  ]

  @Sendable private static func checkIdle(_ item: SettingCase, _ report: inout Report) {
    let context = item.context
    // Another package, udev or a generator may start it.
    if context.isOpen { return }
    for text in item.names {
      guard let index = context.set.index(of: text), let node = context.graph.node(named: text),
        context.graph.nodes[node].canStart, !context.index.isStarted(node)
      else { continue }
      let other = context.set.units[index]
      // A target may be what a person isolates, a bus name is started by the bus.
      guard other.hasFile, !other.name.isTemplate, !other.has(.busName), !context.isAlso(other.name),
        [.service, .socket, .mount, .path, .timer].contains(other.name.type), !context.stock.has(other.name)
      else { continue }
      report.add(
        item.atWord(
          text, idle, "\(item.setting.name)=\(text) has no effect: nothing starts \(text)",
          help: item.setting.key == .after
            ? "add Wants=\(text), or enable \(text)" : "enable \(text), or remove it from this line"))
    }
  }

  @Sendable private static func checkDialsOut(_ item: UnitCase, _ report: inout Report) {
    guard item.isDaemon, !item.context.isUser,
      let after = item.unit.indices(of: .after).first(where: {
        item.unit.names(at: $0).contains("network.target")
      }),
      !item.unit.indices(of: .after).contains(where: {
        item.unit.names(at: $0).contains("network-online.target")
      }),
      let place = item.commands(.execStart).lazy.compactMap({ command in
        command.arguments.first { remoteHost($0.text) != nil }
      }).first
    else { return }
    let host = remoteHost(place.text) ?? ""
    report.add(
      item.finding(
        dialsOut, "the service connects to \(host), but network.target does not wait until the network is up",
        at: after,
        help: "use Wants=network-online.target and After=network-online.target",
        fix: item.insertion("Wants=network-online.target\nAfter=network-online.target", after: after)
      ))
  }

  /// The host of a URL that is not this one.
  private static func remoteHost(_ text: String) -> String? {
    let bytes = Array(text.utf8)
    guard let start = bytes.firstRange(of: Array("://".utf8))?.upperBound else { return nil }
    let letters = bytes[0..<(start - 3)].reversed().prefix { (0x61...0x7a).contains($0 | 0x20) }
    let scheme = String(decoding: Array(letters).reversed(), as: UTF8.self)
    guard ["http", "https", "nats", "tls", "tcp", "amqp", "redis", "postgres", "grpc"].contains(scheme) else {
      return nil
    }
    let authority = bytes[start...].prefix { !Array("/?#,".utf8).contains($0) }
    let host = authority.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false).last ?? []
    let name = String(decoding: host.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self)
    let isHere =
      name.isEmpty || name.hasPrefix("127.") || name == "localhost" || name.hasPrefix("[")
      || name.hasPrefix("{") || name.hasPrefix("<")
      || name == "0.0.0.0" || name.utf8.contains(UInt8(ascii: "$")) || name.utf8.contains(UInt8(ascii: "%"))
    return isHere ? nil : name
  }

  static let gone: Set<String> = [
    "syslog.target", "dbus.target", "hal.target", "runlevel2.target", "runlevel3.target", "runlevel4.target",
    "runlevel5.target", "mail-transfer-agent.target", "http-daemon.target",
  ]

  @Sendable private static func checkObsolete(_ item: SettingCase, _ report: inout Report) {
    guard item.names.contains(where: gone.contains) else { return }
    for word in UnitWords.split(item.setting.value, .names).words where gone.contains(word.text) {
      guard item.context.set.index(of: word.text) == nil else { continue }
      let isLevel = word.text.hasPrefix("runlevel")
      let target = word.text == "runlevel5.target" ? "graphical.target" : "multi-user.target"
      report.add(
        item.atValue(
          obsolete, "\(word.text) is obsolete", word.range,
          help: isLevel ? "use \(target)" : "remove it",
          fix: isLevel
            ? item.replacing(word.range, by: target, .unsafe) : item.removing(word.range)))
    }
  }
}
