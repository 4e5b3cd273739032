import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE031, SE039, SE040, SE041: secrets and sockets where everybody finds them.
enum SharedPlaces {
  static let rules = [credentialRule, socketRule, outputRule, modeRule]

  static let credential = Rule(
    "SE031", "secret-in-unit-file", .warning,
    finds: "SetCredential= with a password, token or key in plain text.",
    why: "Every user can read unit files, directly or through systemctl.",
    example: "[Service]\nSetCredential=db-password:s3cret\nExecStart=/bin/serverd",
    instead: "[Service]\nLoadCredential=db-password:/etc/app/db-password\nExecStart=/bin/serverd",
    ignoreWhen: "The value is a default for when LoadCredential= finds no file.")

  static let socket = Rule(
    "SE039", "socket-in-shared-folder", .warning,
    finds: "A socket or FIFO in /tmp or /var/tmp.",
    why: """
      Another user can create that name first and receive the connections. Services with PrivateTmp= cannot \
      see the socket at all.
      """,
    example:
      "# a.socket\n[Socket]\nListenStream=/tmp/app.sock\n# a.service\n[Service]\nExecStart=/bin/serverd",
    instead:
      "# a.socket\n[Socket]\nListenStream=/run/app.sock\n# a.service\n[Service]\nExecStart=/bin/serverd")

  static let output = Rule(
    "SE040", "log-in-shared-folder", .note,
    finds: "StandardOutput= or StandardError= to a file in /tmp, /var/tmp, /dev/shm or /home.",
    why: "systemd opens the file as root, so another user can redirect the log to any file with a link.",
    example: "[Service]\nStandardOutput=append:/tmp/app.log\nExecStart=/bin/serverd",
    instead: "[Service]\nStandardOutput=append:/var/log/app.log\nExecStart=/bin/serverd")

  static let mode = Rule(
    "SE041", "socket-open-to-all", .note,
    finds: "An explicit SocketMode= that makes the socket world-writable.",
    why: "Every user on the host can connect to the service.",
    example:
      "# a.socket\n[Socket]\nListenStream=/run/a.sock\nSocketMode=0777\n# a.service\n[Service]\nExecStart=/bin/serverd",
    instead:
      "# a.socket\n[Socket]\nListenStream=/run/a.sock\nSocketMode=0660\nSocketGroup=app\n# a.service\n[Service]\nExecStart=/bin/serverd",
    ignoreWhen: "The service is meant for all users and authenticates its clients.")

  static let credentialRule = UnitRule(
    credential,
    .settings(of: [.setCredential]) { item, report in
      let name = item.setting.value.prefix { $0 != ":" }
      let value = item.setting.value.dropFirst(name.count + 1)
      guard Secrets.isNamed(by: name), !value.isEmpty,
        !item.unit.values(.loadCredential).contains(where: { $0.hasPrefix(name + ":") || $0 == name })
      else { return }
      report.add(
        item.atValue(
          credential, "\(name) is in a world-readable file",
          help: "use LoadCredential=, or LoadCredentialEncrypted="))
    })

  static let socketRule = UnitRule(
    socket,
    .settings(of: [.listenStream, .listenDatagram, .listenSequentialPacket, .listenFIFO]) { item, report in
      let path = item.setting.value
      guard path.isAtOrBelow("/tmp") || path.isAtOrBelow("/var/tmp"), !path.hasPrefix("/tmp/.") else {
        return
      }
      // The boot creates it before anybody can log in.
      if !item.context.isUser, item.owner.lists("sockets.target", in: .wantedBy) { return }
      report.add(item.atValue(socket, "another user can create this name first", help: "move it to /run"))
    })

  static let outputRule = UnitRule(
    output,
    .settings(of: [.standardOutput, .standardError]) { item, report in
      guard let colon = item.setting.value.firstIndex(of: ":") else { return }
      let path = String(item.setting.value[item.setting.value.index(after: colon)...])
      guard ["/tmp", "/var/tmp", "/home", "/dev/shm"].contains(where: path.isAtOrBelow) else { return }
      let isOfSystem = item.owner.isOfSystemManager
      guard isOfSystem || !path.isAtOrBelow("/home") else { return }
      report.add(
        item.atValue(
          output,
          "systemd opens \(path)\(isOfSystem ? " as root" : ""), and other users can place a link there",
          help: "log to the journal, or to a file in /var/log"))
    })

  static let modeRule = UnitRule(
    mode,
    .settings(of: [.socketMode]) { item, report in
      guard let bits = ValueReading.mode(item.setting.value), bits & 0o002 != 0,
        item.unit.values(.listenStream).contains(where: { $0.hasPrefix("/") })
      else { return }
      report.add(
        item.atValue(
          mode, "every user on the host can connect",
          help: "write 0660, and set SocketGroup= to the group that may connect"))
    })
}
