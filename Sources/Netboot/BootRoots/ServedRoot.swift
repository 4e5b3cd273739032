public import Host
public import NetbootEmission

/// The root of a boot server, as it serves now.
public struct ServedRoot: Sendable {
  /// Where it is: a whole path without a slash at its end.
  public let path: String
  /// Whether it is a copy, whose configuration names another directory.
  public let isCopy: Bool
  /// The number of the generation that serves.
  public private(set) var generation: Int
  /// What that generation serves.
  public private(set) var plan: BootPlan

  /// Reads what serves.
  public init(_ path: String) throws(HostError) {
    let whole = try RootReading.absolute(path)
    (generation, plan) = try Self.read(whole) ?? (0, BootPlan())
    guard generation > 0 else {
      throw HostError(operation: "understand", path: whole + "/current", errno: 22)
    }
    let configured = try HostFile.read(whole + "/current/dhcp/nginx.conf", limit: 1 << 20)
    isCopy = !String(decoding: configured, as: UTF8.self).contains(" \(ServerPaths.word(whole));")
    self.path = whole
  }

  /// Reads again where another generation serves since; whether one does.
  public mutating func update() throws(HostError) -> Bool {
    guard try !HostFile.target(of: path + "/current").hasSuffix(BootTree.folder(of: generation)),
      let (number, plan) = try Self.read(path), number != generation
    else { return false }
    generation = number
    self.plan = plan
    return true
  }

  private static func read(_ path: String) throws(HostError) -> (Int, BootPlan)? {
    let target = try HostFile.target(of: path + "/current")
    guard let number = Int(target.split(separator: "/").last ?? "") else { return nil }
    return try RootManifest(serving: number, in: path).map { (number, $0.plan) }
  }
}
