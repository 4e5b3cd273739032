public import Diagnostics
internal import Digests
internal import FleetModel
public import Host

/// Vouches for a kept output: its inputs did not change while it was made. It lists the paths outside git that the step
/// could read, because the output may be that of a draft which has been deleted since.
public struct StepRecord {
  private let placed: PlacedStep
  private static let name: String = ".record"

  public init(of placed: PlacedStep) { self.placed = placed }

  public func write(extras: [String]) throws(HostError) {
    let text: String = ([placed.step.version.description] + extras).joined(separator: "\0")
    try HostFolder(placed.directory).replace(Self.name, with: Array(text.utf8), mode: 0o644)
  }

  /// The next build then runs the step again.
  public func remove() throws(HostError) { try HostFile.removeTree(placed.directory + "/" + Self.name) }

  public func holds() throws(HostError) -> Bool {
    guard let extras = try extras() else { return false }
    // What cannot be looked at any more is gone for the step too.
    return extras.allSatisfy { (try? HostFile.status($0)) != nil }
  }

  /// Warns of files in the output that have the name and the content of one outside git.
  public func report(on output: OutgoingFiles) throws(HostError) -> Report {
    let extras: [String: [String]] = Dictionary(grouping: try self.extras() ?? [], by: FileTree.name)
    var copied: Set<String> = []
    for found in output.files where !extras.isEmpty && found.file.size > 0 {
      let parts: [String] = found.file.name.split(separator: "/").map(String.init)
      for (index, part) in parts.enumerated() {
        for extra in extras[part] ?? [] where !copied.contains(extra) {
          let path: String = ([extra] + parts[(index + 1)...]).joined(separator: "/")
          guard let bytes = try? HostFile.read(path, limit: found.file.size) else { continue }
          if SHA256.digest(of: bytes) == found.file.digest { copied.insert(extra) }
        }
      }
    }
    guard !copied.isEmpty else { return Report() }
    return Report(
      Diagnostic(
        ShippingRules.untracked,
        "\(output.subject) has a copy of what git does not track, so a fresh clone may build another release: "
          + copied.sorted().map(WorkingFolder().shown).abridged(), at: output.span,
        help:
          "run `git add --force` for what the nodes need; move the rest away, or add its copy to `exclude`"))
  }

  /// `nil` without a record of this output.
  private func extras() throws(HostError) -> [String]? {
    let path: String = placed.directory + "/" + Self.name
    guard try HostFile.status(path) != nil else { return nil }
    let fields: [String] = try HostFile.read(path, limit: 1 << 30).split(separator: 0).map {
      String(decoding: $0, as: UTF8.self)
    }
    return fields.first == placed.step.version.description ? Array(fields.dropFirst()) : nil
  }
}
