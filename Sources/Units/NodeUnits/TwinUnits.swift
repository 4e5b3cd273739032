import Diagnostics
public import FleetModel
public import SystemdUnits

/// The units of a service's twin: the service's own with its sandbox, without all that could disturb the one that runs.
public struct TwinUnits: Sendable {
  /// Ends the twin when it stops, and removes what the twin needed.
  public static let keeper: String = "imagegen-twin.service"
  /// The keeper's directory.
  public static let home: String = "/run/imagegen-twin"

  /// The service's unit first, then those of its sockets.
  public let files: [UnitFile]
  /// Files that systemd reads outside of the twin's view of the staged release. The unit names copies, in `inputs` below `home`.
  public let inputs: [String]

  /// They act on the running service, or on what it has announced to others.
  private static let dropped: Set<String> = [
    "ExecReload", "ExecStartPost", "ExecStop", "ExecStopPost", "PIDFile", "Restart", "RestartSec",
    "RestartForceExitStatus", "Sockets",
  ]

  public init(_ twin: Twin, on node: Node) {
    var service: Service = twin.service
    // The view has these files, and the command that makes them would run outside of it.
    service.files.removeAll(where: \.isMadeOnNode)
    let origin: Origin = .standard("unit.twin")
    var report: Report = Report()
    var (directives, inputs): ([UnitFile.Directive], [String]) = ([], [])
    for var directive in ServiceUnit(NodePlan(node, paths: .native), service).make(&report).directives(
      in: "Service")
    where !Self.dropped.contains(directive.key) {
      if directive.key == "RuntimeDirectory" {
        directives += Self.ownRuntimeDirectories(directive)
        continue
      }
      if let start = Self.inputPath(in: directive) {
        inputs.append(String(directive.value[start...]))
        directive.value.insert(contentsOf: Self.home + "/inputs", at: start)
      }
      directives.append(directive)
    }
    let head = { (required: [String]) -> UnitFile.Section in
      let bonds: [UnitFile.Directive] = ([Self.keeper] + required).flatMap { unit in
        ["BindsTo", "After"].map { UnitFile.Directive($0, unit, origin) }
      }
      return UnitFile.Section(
        "Unit", [UnitFile.Directive("Description", "Twin of \(service.name.value)", origin)] + bonds)
    }
    self.inputs = inputs
    files =
      [
        UnitFile(
          name: service.unit, sections: [head(service.socketUnits), UnitFile.Section("Service", directives)])
      ]
      + service.socketFiles.map { socket in
        // By default, sockets come before all services, and so before the keeper.
        var first: UnitFile.Section = head([])
        first.directives.append(UnitFile.Directive("DefaultDependencies", "no", origin))
        return UnitFile(name: socket.name, sections: [first] + socket.sections.filter { $0.name == "Socket" })
      }
  }

  /// systemd deletes a runtime directory when either of its units stops. The twin gets its own, at the usual path too.
  private static func ownRuntimeDirectories(_ directive: UnitFile.Directive) -> [UnitFile.Directive] {
    directive.value.split(separator: " ").flatMap { name -> [UnitFile.Directive] in
      let own: String = "imagegen-twin-" + name.replacing("/", with: "-")
      return [
        UnitFile.Directive("RuntimeDirectory", own, directive.origin),
        UnitFile.Directive("BindPaths", "/run/\(own):/run/\(name)", directive.origin),
      ]
    }
  }

  /// Where the path of one file begins; `nil` for a pattern or a specifier, which only systemd can resolve.
  private static func inputPath(in directive: UnitFile.Directive) -> String.Index? {
    guard ["EnvironmentFile", "LoadCredential"].contains(directive.key),
      !directive.value.contains(where: "%*?[".contains), let slash = directive.value.firstIndex(of: "/")
    else { return nil }
    let before: Substring = directive.value[..<slash]
    return before.isEmpty || before == "-" || before.hasSuffix(":") ? slash : nil
  }
}
