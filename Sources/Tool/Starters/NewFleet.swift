public import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Profiles

/// A directory that a fleet can be written to, as it is missing or empty.
public struct NewFleet: Sendable {
  /// A file, relative to the directory.
  public struct File: Sendable {
    public let path: String
    let text: String
    var mode: UInt16 = 0o644
  }

  public let folder: String
  /// That of the directory.
  public let name: String

  /// Refuses a directory that has anything, or that a fleet cannot be named after.
  public init(_ folder: String) throws(CommandFailure) {
    self.folder = WorkingFolder.trimmed(folder)
    name = folder.split(separator: "/").last.map(String.init) ?? folder
    guard Name(name) != nil else {
      throw .usage(
        "\(name) is not a valid fleet name",
        help: "start with a lower-case letter, followed by letters, digits or hyphens")
    }
    let isFree: Bool
    do throws(HostError) {
      let kind = try HostFile.status(self.folder)?.kind
      isFree = if kind == .directory { try HostFile.list(self.folder).isEmpty } else { kind == nil }
    } catch {
      throw .environment(error)
    }
    guard isFree else {
      throw CommandFailure(
        status: .findings, message: "\(folder) already exists and is not empty",
        help: "choose another directory; or, to replace a fleet that init has just written, delete it first")
    }
  }

  private static let schema: String = "imagegen.schema.json"

  /// What `write` creates for these files, for people.
  public func listing(of files: [File]) -> [String] {
    (files.map(\.path) + [Self.schema + " (for editors; git ignores it)", ".gitignore"]).map {
      folder + "/" + $0
    }
  }

  /// Writes the files and the editor's schema, all or none.
  ///
  /// - Parameter directories: Empty ones to create as well.
  public func write(_ files: [File], directories: [String] = []) throws(CommandFailure) {
    _ = try NewFiles { (new: inout NewFiles) throws(HostError) in
      try add(files, to: &new)
      for directory in directories { try new.makeDirectory(folder + "/" + directory) }
    }
  }

  func add(_ files: [File], to new: inout NewFiles) throws(HostError) {
    try new.write(JSONSchema.document.pretty, to: folder + "/" + Self.schema)
    let ignored: String =
      "# For editors. In another clone, run `imagegen schema > \(Self.schema)` here.\n/\(Self.schema)\n"
    try new.write(Array(ignored.utf8), to: folder + "/.gitignore")
    // Without fleet.yaml, what a killed run leaves is not taken for a fleet.
    for file in files.filter({ $0.path != "fleet.yaml" }) + files.filter({ $0.path == "fleet.yaml" }) {
      try new.write(
        Array(file.text.utf8), to: folder + "/" + file.path, mode: file.mode)
    }
  }
}

/// Profiles, which tell editors where the schema is.
extension NewFleet.File {
  static func fleet(_ text: String) -> Self {
    Self(path: "fleet.yaml", text: "# yaml-language-server: $schema=imagegen.schema.json\n" + text)
  }

  init(_ directory: String, _ name: String, _ text: String) {
    self.init(
      path: "\(directory)/\(name).yaml",
      text: "# yaml-language-server: $schema=../imagegen.schema.json\n" + text)
  }
}
