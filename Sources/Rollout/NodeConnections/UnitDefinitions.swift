internal import Bundles
internal import Encodings
internal import Host

/// The files that define one unit.
public struct UnitDefinition: Sendable {
  /// The unit's own file, or `nil` if there are only drop-ins.
  public var file: [UInt8]?
  /// The drop-ins by their file names.
  public var dropIns: [String: [UInt8]] = [:]

  public init() {}

  /// All lines, in the order in which systemd reads them.
  public var text: [UInt8] {
    let texts = [file ?? []] + dropIns.sorted { $0.key < $1.key }.map(\.value)
    return Array(texts.joined(separator: [UInt8(ascii: "\n")]))
  }

  /// Adds the unit's own file or a drop-in, in place of an earlier one.
  public mutating func addFile(named name: String, text: [UInt8]) {
    if name.hasSuffix(".conf") { dropIns[name] = text } else { file = text }
  }
}

/// What a node says about the definitions of some units.
public struct UnitDefinitions: Sendable {
  /// The units as systemd has loaded them, by name.
  public private(set) var active: [String: UnitDefinition] = [:]
  /// The files that the next release has for these units, if the node has that release already.
  public private(set) var next: [String: UnitDefinition] = [:]
  /// The value of `HOME` in each environment file that sets it, by path.
  public private(set) var homesByFile: [String: String] = [:]
  /// The home directory of each account.
  public private(set) var homesByAccount: [String: String] = [:]

  /// Reads the output of describe-units.sh, and returns `nil` if it is damaged.
  init?(_ output: [UInt8]) {
    let lists = AnswerLines(output).lists
    guard let active = Self.parseFiles(lists["active"] ?? []), let next = Self.parseFiles(lists["next"] ?? [])
    else { return nil }
    (self.active, self.next) = (active, next)
    for line in lists["variable"] ?? [] {
      let parts = line.split(separator: " HOME=", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2 else { return nil }
      homesByFile[String(parts[0])] = UnitText.words(of: String(parts[1])).joined(separator: " ")
    }
    for parts in (lists["account"] ?? []).map({ $0.split(separator: ":") }) where parts.count == 2 {
      homesByAccount[String(parts[0])] = String(parts[1])
    }
  }

  private static func parseFiles(_ lines: [String]) -> [String: UnitDefinition]? {
    var definitions: [String: UnitDefinition] = [:]
    for line in lines {
      let words = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
      guard words.count == 3, let text = Base64.decode(Array(words[1].utf8)) else { return nil }
      definitions[String(words[0]), default: UnitDefinition()].addFile(named: String(words[2]), text: text)
    }
    return definitions
  }
}

extension NodeStatus.Release {
  /// The directory in which a node that has this release keeps its units.
  public var unitDirectory: String {
    id.hasPrefix("/") ? id + "/etc/systemd/system" : "/etc/imagegen/sets/\(id)/units"
  }
}

extension NodeShell {
  /// Asks a node how units are defined. The definitions are `nil` if the node could not read them all.
  ///
  /// - Parameter nextDirectory: The node's directory with the units of its next release, if it has that release.
  public func fetchDefinitions(of units: [String], nextDirectory: String?, on host: RemoteHost)
    async throws(ConnectionFailure) -> (definitions: UnitDefinitions?, outcome: Outcome)
  {
    let result = try await step(Resource.describeUnits, [nextDirectory ?? ""] + units, on: host)
    return (result.status == 0 ? UnitDefinitions(result.output) : nil, Outcome(result))
  }
}
