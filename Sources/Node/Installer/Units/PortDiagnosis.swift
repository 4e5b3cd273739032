internal import Bundles
internal import InstallerCalls

/// Finds out whether a unit is unready because it listens in the wrong place. After the rollback, nobody can check that.
struct PortDiagnosis {
  let context: InstallerContext
  let release: InstalledRelease

  /// Returns a hint for an error message if the unit listens on none of its TCP ports, or not on the loopback address.
  func findHint(forUnit name: String) -> String? {
    let ports = release.manifest.ports.filter { $0.unit == name && $0.lastNumber == nil }
    let expectedPorts = ports.filter { $0.transport == "tcp" }.map { $0.number }
    guard context.isRunningSystem, !expectedPorts.isEmpty else { return nil }
    let sockets = ignoringIOErrors { () throws(InstallerError) in
      try ListeningSockets.find(in: context.tree) { transport, _ in transport == "tcp" }
    }
    guard let sockets else { return nil }
    let matchingSockets = sockets.filter { expectedPorts.contains($0.port) }
    if matchingSockets.isEmpty {
      let actualPorts = sockets.filter { $0.owner == name }.map { $0.port }
      if actualPorts.isEmpty { return "nothing listens on port \(Self.formatted(expectedPorts))" }
      return "it listens on port \(Self.formatted(actualPorts)), not on \(Self.formatted(expectedPorts))"
    }
    let declaresAddress = ports.contains { $0.address != nil }
    let listensOnLoopback = matchingSockets.contains { $0.isLoopback || $0.isWildcard }
    if declaresAddress || listensOnLoopback { return nil }
    return "it does not listen on the loopback address, so set the `network` of its port"
  }

  /// Returns the distinct ports, sorted as text and separated by commas.
  private static func formatted(_ ports: [Int]) -> String {
    Set(ports.map { "\($0)" }).sorted().joined(separator: ", ")
  }
}
