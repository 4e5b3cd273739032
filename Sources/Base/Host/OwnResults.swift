internal import Encodings

/// Which files of a fleet's results a build wrote: `SHA256SUMS` lists the flake and the files of the fleet itself, and
/// each node's directory has a list of its own.
public struct OwnResults: Sendable {
  private let folder: String
  private let listed: Set<String>?

  /// How `fleet.json` begins, in results of all versions.
  private static let start = "{\n  \"version\": 1,\n  \"name\": "

  /// - Parameter folder: `out/FLEET`.
  public init(_ folder: String) {
    self.folder = folder
    listed = Self.begins(folder + "/fleet.json", with: Self.start) ? Self.listed(in: folder) : nil
  }

  /// Whether `fleet.json` begins as a build writes it.
  var hasSummary: Bool { Self.begins(folder + "/fleet.json", with: Self.start) }

  /// Whether a build wrote the directory, even if one of its lists has been damaged since.
  var isBuildOutput: Bool {
    hasSummary || Self.listed(in: folder)?.isSuperset(of: ["RUNBOOK.md", "fleet.json"]) == true
  }

  /// Whether a build wrote a file of the fleet, such as `flake/flake.nix`.
  public func contains(_ path: String) -> Bool {
    if path == "SHA256SUMS" { return listed != nil }
    if let listed { return listed.contains(path) }
    // Earlier versions wrote no list.
    let parts = path.split(separator: "/")
    switch (parts.first, parts.count) {
    case ("fleet.json", 1): return hasSummary
    case ("RUNBOOK.md", 1): return Self.begins(folder + "/RUNBOOK.md", with: "# Runbook of ")
    case ("flake", 2): return ["flake.nix", "flake.lock", "fleet.json"].contains(parts[1]) && hasFlake
    case ("flake", 3):
      return parts[1] == "modules"
        && ["default.nix", "disk-guard.nix", "first-boot-automation.nix", "netboot-base.nix"].contains(
          parts[2])
    case ("flake", 4):
      let names: [Substring] = [
        "configuration.nix", "disko.nix", "extra.nix", "facter.json", "hardware.nix", "network.nix",
        "services.nix",
      ]
      return parts[1] == "nodes" && names.contains(parts[3])
    case ("flake", 5): return parts[1] == "payloads"
    default: return false
    }
  }

  /// The description in `flake.nix` says who wrote it.
  private var hasFlake: Bool {
    guard let start = try? HostReader(folder + "/flake/flake.nix").read(512) else { return false }
    return String(decoding: start, as: UTF8.self).contains("by imagegen\"")
  }

  private static func begins(_ path: String, with text: String) -> Bool {
    (try? HostReader(path).read(text.utf8.count).elementsEqual(text.utf8)) ?? false
  }

  /// Paths in the list of digests of a directory.
  static func listed(in folder: String) -> Set<String>? {
    guard let bytes = try? HostFile.read(folder + "/SHA256SUMS", limit: 256 << 20) else { return nil }
    // 64 digits and two spaces. No file of ours has a name that the list would have to escape.
    return Set(bytes.split(separator: 10).map { String(decoding: $0.dropFirst(66), as: UTF8.self) })
  }

  // MARK: Losses

  /// The first file that would be lost if new results took the place of these: no build wrote it.
  func loss(to new: String) throws(HostError) -> String? {
    for entry in try HostFile.list(folder) where entry.kind == .directory {
      let lost: String?
      if entry.name == "flake" {
        lost = try loss(below: "flake/", to: new) { contains($0) }
      } else {
        lost = try loss(ofNode: entry.name, to: new)
      }
      if let lost { return lost }
    }
    return nil
  }

  private func loss(ofNode name: String, to new: String) throws(HostError) -> String? {
    let (prefix, node) = (name + "/", folder + "/" + name)
    // Nearly always the lists say all, and the longer manifest need not be read.
    let sums = Self.listed(in: node) ?? []
    let isListed = { (path: String) in
      let rest = String(path.dropFirst(prefix.utf8.count))
      return sums.contains(rest) || rest == "SHA256SUMS"
    }
    guard try loss(below: prefix, to: new, isListed) != nil else { return nil }
    // Links are in the manifest alone.
    let manifest = try? JSONReader.parse(
      HostFile.read(node + "/manifest.json", limit: 64 << 20), limits: JSONLimits(bytes: 64 << 20, depth: 16))
    let paths = Set((manifest?["files"]?.elements ?? []).compactMap { $0["path"]?.text })
    return try loss(below: prefix, to: new) { path in
      isListed(path) || path == prefix + "manifest.json"
        || paths.contains(String(path.dropFirst(prefix.utf8.count)))
    }
  }

  private func loss(
    below prefix: String, to new: String, _ isOwn: (String) -> Bool
  ) throws(HostError) -> String? {
    for entry in try HostFile.list(folder + "/" + prefix) {
      let path = prefix + entry.name
      if entry.kind == .directory {
        if let lost = try loss(below: path + "/", to: new, isOwn) { return lost }
      } else if !isOwn(path), try !isKept(path, entry.kind, in: new) {
        return path
      }
    }
    return nil
  }

  /// Whether the new results have the very same file, or it can be made again.
  private func isKept(_ path: String, _ kind: FileKind, in new: String) throws(HostError) -> Bool {
    // What `nix build` leaves behind.
    if kind == .link, try HostFile.target(of: folder + "/" + path).hasPrefix("/nix/store/") { return true }
    guard let other = try HostFile.status(new + "/" + path) else { return false }
    // What a link leads to stays where it is.
    if kind == .link { return true }
    return try other.inode == HostFile.status(folder + "/" + path)?.inode
  }
}
