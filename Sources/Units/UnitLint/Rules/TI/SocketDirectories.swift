import Diagnostics
import SystemdUnits
import UnitGraphs

/// TI019
enum SocketDirectories {
  static let rule: Rule = Rule(
    "TI019", "socket-in-runtime-directory", .warning,
    finds: "A socket or FIFO in the RuntimeDirectory= of the service that it starts.",
    why: """
      systemd deletes the directory when the service stops, and the socket's file with it. No client can connect \
      until the socket unit is restarted.
      """,
    example: pair("/run/app/api.sock"), instead: pair("/run/app/api.sock", "RuntimeDirectoryPreserve=yes"))

  private static func pair(_ path: String, _ line: String = "", unit: String = "") -> String {
    "# a.socket\n\(unit)[Socket]\nListenStream=\(path)\n[Install]\nWantedBy=sockets.target\n"
      + "# a.service\n[Service]\nExecStart=/bin/a\nRuntimeDirectory=app\n" + line
  }

  private static let keys: [SettingKey] = [
    .listenStream, .listenDatagram, .listenSequentialPacket, .listenFIFO,
  ]

  static let unitRule: UnitRule = UnitRule(
    rule,
    .units(having: keys) { item, report in
      for service in services(of: item) where !service.unit.flag(.runtimeDirectoryPreserve, false) {
        // Such a socket stops and restarts with the service, and then makes its file again.
        let name: String = service.unit.name.description
        if item.lists(name, in: .partOf) || item.lists(name, in: .bindsTo) { continue }
        for index in keys.flatMap({ item.unit.indices(of: $0) }) {
          let path: String = item.unit.settings[index].value
          let directory = service.words(.runtimeDirectory).first { directory in
            ["/run/", "/var/run/", "%t/"].contains {
              path.isAtOrBelow($0 + directory.word.prefix { $0 != ":" })
            }
          }
          guard let directory else { continue }
          report.add(
            item.finding(
              rule, "stopping \(name) deletes \(path)", at: index,
              related: service.label("systemd deletes this directory", at: directory.setting),
              help: "set RuntimeDirectoryPreserve=yes in \(name), or move the socket out of the directory"))
        }
      }
    })

  /// With Accept=yes, that is the template.
  private static func services(of socket: UnitCase) -> [UnitCase] {
    guard socket.unit.flag(.accept, false) else { return socket.triggered }
    let set: UnitSet = socket.context.set
    return set.index(of: socket.unit.name.prefix + "@.service").map {
      [UnitCase(socket.context, set.units[$0])]
    } ?? []
  }
}
