import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE012, SE017, SE020, SE021, SE029: capabilities.
enum Capabilities {
  static let rules = [lowPortRule, outsideRule, notGivenRule, privateUsersRule, allRule]

  static let lowPort = Rule(
    "SE012", "low-port-without-capability", .warning,
    finds: """
      A non-root service whose arguments name a port below 1024, without CAP_NET_BIND_SERVICE or a socket \
      unit.
      """,
    why: "The program cannot bind to the port: permission denied.",
    example: "[Service]\nUser=app\nExecStart=/bin/serverd --port 80",
    instead:
      "[Service]\nUser=app\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd --port 80",
    ignoreWhen: """
      The port belongs to another host, the executable has the capability, or \
      net.ipv4.ip_unprivileged_port_start allows the port.
      """)

  static let outside = Rule(
    "SE017", "ambient-outside-of-bounding-set", .warning,
    finds: "A capability in AmbientCapabilities= that CapabilityBoundingSet= removes.",
    why: "The service starts without the capability, or fails with 218/CAPABILITIES.",
    example:
      "[Service]\nUser=app\nCapabilityBoundingSet=CAP_NET_RAW\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd",
    instead:
      "[Service]\nUser=app\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd"
  )

  static let notGiven = Rule(
    "SE020", "bounding-set-gives-nothing", .note,
    finds:
      "CapabilityBoundingSet= with capabilities for a non-root service that has no AmbientCapabilities=.",
    why: """
      The bounding set only limits capabilities; it grants none. Without root, the service has none of them.
      """,
    example: "[Service]\nUser=app\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd",
    instead:
      "[Service]\nUser=app\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd",
    ignoreWhen: "The executable has file capabilities, or commands with the prefix ! need them.")

  static let privateUsers = Rule(
    "SE021", "capabilities-in-private-users", .warning,
    finds: "AmbientCapabilities= together with PrivateUsers=.",
    why: """
      The capabilities only apply in the service's private user namespace, so low ports and raw sockets stay \
      unavailable.
      """,
    example:
      "[Service]\nUser=app\nPrivateUsers=yes\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd",
    instead: "[Service]\nUser=app\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nExecStart=/bin/serverd")

  static let all = Rule(
    "SE029", "all-capabilities", .warning,
    finds: "CapabilityBoundingSet=~ or AmbientCapabilities=~ without any capability.",
    why: "systemd reads it as all capabilities, although its author usually means none.",
    example: "[Service]\nCapabilityBoundingSet=~\nExecStart=/bin/serverd",
    instead: "[Service]\nCapabilityBoundingSet=\nExecStart=/bin/serverd")

  static let lowPortRule = UnitRule(
    lowPort, traits: [.missesEntry],
    .command { item, report in
      // Of generated units PR086 tells, at the port.
      guard item.isMain, !item.unit.isGenerated, !item.keepsRoot, item.owner.account != .root,
        !item.unit.values(.ambientCapabilities).contains(where: {
          $0.uppercased().contains("CAP_NET_BIND_SERVICE") || $0.hasPrefix("~")
        }),
        let word = item.lowPort
      else { return }
      let socket = UnitName(prefix: item.unit.name.withoutType, type: .socket)
      guard item.unit.indices(of: .sockets).isEmpty,
        socket.map({ item.setting.context.set.index(of: $0.description) == nil }) != false
      else { return }
      report.add(
        item.at(
          word, lowPort, "only root, or a service with CAP_NET_BIND_SERVICE, can listen on a port below 1024",
          help: "set AmbientCapabilities=CAP_NET_BIND_SERVICE, or use a socket unit",
          fix: item.owner.insertion(
            "AmbientCapabilities=CAP_NET_BIND_SERVICE", after: item.setting.index)))
    })

  static let outsideRule = UnitRule(
    outside, traits: [.missesEntry],
    .units(having: [.ambientCapabilities]) { item, report in
      let allowed = capabilities(
        in: .capabilityBoundingSet, of: item.unit, initially: UnknownNames.capabilities)
      let ambient = capabilities(in: .ambientCapabilities, of: item.unit, initially: [])
      for (index, word) in item.words(.ambientCapabilities) {
        let name = word.lowercased()
        guard ambient.contains(name), !allowed.contains(name) else { continue }
        report.add(
          item.finding(
            outside, "CapabilityBoundingSet= removes \(word.uppercased())", at: index,
            help: "add it there, or remove it here"))
      }
    })

  static let notGivenRule = UnitRule(
    notGiven, traits: [.misses(.ambientCapabilities)],
    .units(having: [.capabilityBoundingSet]) { item, report in
      guard item.account != .root, item.unit.name.type == .service, !item.unit.has(.ambientCapabilities),
        let index = item.unit.indices(of: .capabilityBoundingSet).first,
        item.unit.settings[index].value.utf8.first != UInt8(ascii: "~"),
        !item.unit.hasSetting(where: {
          $0.kind == .exec && ($0.value.hasPrefix("+") || $0.value.hasPrefix("!"))
        })
      else { return }
      report.add(
        item.finding(
          notGiven, "the service is allowed these capabilities but never gets them", at: index,
          help: "set AmbientCapabilities= as well, or empty the bounding set"))
    })

  static let privateUsersRule = UnitRule(
    privateUsers,
    .units(having: [.privateUsers]) { item, report in
      guard item.isOn(.privateUsers), let index = item.unit.indices(of: .ambientCapabilities).first else {
        return
      }
      report.add(
        item.finding(
          privateUsers, "with PrivateUsers= the capabilities have no effect on the host", at: index,
          help: "remove PrivateUsers="))
    })

  static let allRule = UnitRule(
    all,
    .settings(of: [.capabilityBoundingSet, .ambientCapabilities]) { item, report in
      guard item.setting.value == "~" else { return }
      report.add(
        item.atValue(
          all, "~ alone means all capabilities", help: "leave the value empty to allow none",
          fix: item.replacing(0..<1, by: "", .unsafe)))
    })

  /// Returns the capabilities that the lines of a directive leave. An empty line leaves none (systemd.exec(5)).
  private static func capabilities(in key: SettingKey, of unit: LoadedUnit, initially initial: Set<String>)
    -> Set<String>
  {
    var result = initial
    for setting in unit.settings where setting.key == key {
      let isInverted = setting.value.hasPrefix("~")
      let words = UnitWords.names(String(setting.value.dropFirst(isInverted ? 1 : 0)))
      let names = Set(words.map { $0.lowercased() })
      if names.isEmpty || result == initial {
        result = isInverted ? UnknownNames.capabilities.subtracting(names) : names
      } else {
        result = isInverted ? result.subtracting(names) : result.union(names)
      }
    }
    return result.intersection(UnknownNames.capabilities)
  }
}

extension CommandCase {
  /// The argument that names a port below 1024 to listen on.
  private static let portFlags: Set<Substring> = [
    "--port", "--listen", "--bind", "--http-port", "--https-port", "--listen-address", "--web.listen-address",
    "--http-addr", "--bind-address", "--listen-port", "-port", "-listen",
  ]

  fileprivate var lowPort: UnitWords.Word? {
    for (position, word) in arguments.enumerated() {
      guard word.text.utf8.first == UInt8(ascii: "-") else { continue }
      let (flag, joined) = word.flagAndValue
      guard Self.portFlags.contains(flag), joined != nil || position + 1 < arguments.count else { continue }
      let place = joined != nil ? word : arguments[position + 1]
      let value = joined ?? place.text[...]
      let last =
        value.utf8.lastIndex(of: UInt8(ascii: ":")).map { value[value.utf8.index(after: $0)...] } ?? value
      guard let port = Int(last), (1..<1024).contains(port) else { continue }
      return place
    }
    return nil
  }
}
