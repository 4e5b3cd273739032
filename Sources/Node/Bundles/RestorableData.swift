internal import Encodings

extension BundleManifest {
  /// Data that a `restore` task brings back. A node that lacks it takes the release only if it is told how to go on.
  public struct RestorableData: Sendable {
    /// The scope in which a rollout runs the task, so that the installer can end one whose rollout has died.
    public static let taskUnit: String = "imagegen-restore.scope"

    /// The unit of a database; `nil` for a directory that the task fills.
    public let unit: String?
    /// Relative to the root. Those of a database need not be known.
    public let directories: [String]

    /// Both take absolute paths.
    public init(directory: String) { (unit, directories) = (nil, [String(directory.dropFirst())]) }

    public init(database unit: String, directories: [String]) {
      (self.unit, self.directories) = (unit, directories.map { String($0.dropFirst()) })
    }

    /// For people, records and command lines.
    public var name: String { unit ?? "/" + directories[0] }

    var json: JSONValue { .strings([unit ?? ""] + directories) }

    init(_ json: JSONValue) throws(BundleError) {
      let parts: [String] = (json.elements ?? []).compactMap { $0.text }
      (unit, directories) = (parts.first == "" ? nil : parts.first, Array(parts.dropFirst()))
      guard unit.map({ UnitText.isName($0) }) ?? (directories.count == 1),
        directories.allSatisfy({ BundleManifest.isPath($0) })
      else { throw .field("restore") }
    }
  }
}

/// How a node goes on without its data. The raw values are the options of `deploy` and of the installer.
public enum DataChoice: String, CaseIterable, Sendable {
  case restore
  case startEmpty = "start-empty"
}
