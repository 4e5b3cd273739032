/// Why imagegen leaves a place alone.
public struct ForeignWork: Error, Hashable, Sendable {
  /// Short, lower case, no full stop.
  public let message: String
  /// What to do about it.
  public let help: String
}

/// What imagegen may replace, empty or overwrite: only what it wrote itself.
///
/// This is the one place that decides it. Every writer asks here before it changes anything. Results, boot roots and
/// baselines of all versions are recognised by what is in them.
public enum OwnWork {
  /// Names that say nothing about a directory: the top of a file system, and what version control needs.
  private static let neutral: Set = ["lost+found", ".gitignore", ".gitattributes", ".gitkeep"]

  /// Results of a fleet, which a build exchanges for new ones. `nil` when it may.
  public static func objection(toReplacingResults path: String) throws(HostError) -> ForeignWork? {
    guard let names = try entries(of: path) else { return nil }
    var foreign: [String] = []
    let own = OwnResults(path)
    for entry in names where try !isResult(entry, in: path, own) { foreign.append(entry.name) }
    guard let first = foreign.first(where: { described($0) != $0 }) ?? foreign.first else { return nil }
    if own.isBuildOutput { return try objection(to: first, inOutput: path, own) }
    return ForeignWork(
      message: "\(path) contains \(described(first)), which imagegen build did not write",
      help: "use --out with another directory: a build replaces all of \(path)")
  }

  /// Explains an entry that is not recognised in a directory that a build wrote. A damaged list may be the cause.
  private static func objection(to entry: String, inOutput path: String, _ own: OwnResults)
    throws(HostError) -> ForeignWork
  {
    func damaged(_ file: String, in directory: String) -> ForeignWork {
      ForeignWork(
        message: "\(directory)/\(file) is missing or damaged, so imagegen cannot tell which files it wrote",
        help: "move \(directory) to a safe place, in case it has the last copy of a secret, and build again")
    }
    guard own.hasSummary else { return damaged("fleet.json", in: path) }
    if ["RUNBOOK.md", "SHA256SUMS", "fleet.json", "index.html"].contains(entry) {
      return damaged("SHA256SUMS", in: path)
    }
    let node = path + "/" + entry
    if try HostFile.status(node)?.kind == .directory {
      if try HostFile.status(node + "/SHA256SUMS") != nil { return damaged("manifest.json", in: node) }
      if try HostFile.status(node + "/manifest.json") != nil { return damaged("SHA256SUMS", in: node) }
    }
    return ForeignWork(
      message: "\(path) contains \(described(entry)), which imagegen build did not write",
      help: "move it out of \(path), then build again")
  }

  /// Why new results must not take the place of old ones: a file would be lost that no build wrote.
  public static func objection(
    toReplacingResults old: String, by new: String
  ) throws(HostError) -> ForeignWork? {
    guard let lost = try OwnResults(old).loss(to: new) else { return nil }
    return ForeignWork(
      message: "\(old)/\(lost) would be lost: imagegen build did not write it",
      help: "move it out of \(old), then build again")
  }

  /// Secrets of a fleet, to which new ones are added.
  public static func objection(toAddingSecrets path: String) throws(HostError) -> ForeignWork? {
    guard let found = try entries(of: path) else { return nil }
    let names = Set(found.map(\.name))
    var isStore = !names.isDisjoint(with: [".lock", "authorities", "keys", "known_hosts", "operators"])
    if !isStore {
      // Keys that a person put there before the first run.
      isStore = true
      for entry in found {
        guard entry.kind == .directory, let mode = try HostFile.status(path + "/" + entry.name)?.mode,
          mode & 0o077 == 0
        else {
          isStore = false
          break
        }
      }
    }
    guard !isStore || names.contains("fleet.yaml") else { return nil }
    let name = names.contains("fleet.yaml") ? "fleet.yaml" : found.first?.name ?? ""
    return ForeignWork(
      message: "\(path) contains \(described(name)) and is not a directory of secrets",
      help: "use --secrets with another directory")
  }

  /// The root of a boot server, which gets new generations.
  public static func objection(toPublishingIn path: String) throws(HostError) -> ForeignWork? {
    guard let found = try entries(of: path) else { return nil }
    let own: Set = ["current", "generations", "state", "store"]
    if let current = found.first(where: { $0.name == "current" }) {
      if current.kind == .link, try HostFile.target(of: path + "/current").hasPrefix("generations/") {
        return nil
      }
      return foreignRoot(path, "current")
    }
    // The first run was interrupted, or this is another directory.
    if let other = found.first(where: { !own.contains($0.name) || $0.kind != .directory }) {
      return foreignRoot(path, other.name)
    }
    let isOwnName = { (folder: String, name: String) in
      folder == "store" ? name == "sha256" : Int(name.drop { $0 == "." }) != nil
    }
    for folder in found where ["generations", "store"].contains(folder.name) {
      for entry in try HostFile.list(path + "/" + folder.name) where !isOwnName(folder.name, entry.name) {
        return foreignRoot(path, folder.name + "/" + entry.name)
      }
    }
    return nil
  }

  /// A file of a generation that imagegen did not write; `nil` where there is none. The generation lists its own.
  public static func foreignFile(inGeneration path: String) throws(HostError) -> String? {
    guard let listed = OwnResults.listed(in: path) else { return nil }
    let lists: Set = ["SHA256SUMS", "manifest.json", "manifest.json.sig"]
    return try firstFile(below: "", of: path) { listed.contains($0) || lists.contains($0) }
  }

  private static func firstFile(
    below prefix: String, of path: String, except isOwn: (String) -> Bool
  ) throws(HostError) -> String? {
    for entry in try HostFile.list(path + "/" + prefix) {
      let name = prefix + entry.name
      if entry.kind == .directory {
        if let file = try firstFile(below: name + "/", of: path, except: isOwn) { return file }
      } else if entry.kind == .file, !isOwn(name) {
        return path + "/" + name
      }
    }
    return nil
  }

  private static func foreignRoot(_ path: String, _ name: String) -> ForeignWork {
    ForeignWork(
      message: "\(path) contains \(described(name)) and is not a PXE directory",
      help: "use a new or empty directory")
  }

  /// The directory of logs of `serve`: its configuration of nginx, with what both servers write.
  public static func objection(toLoggingIn path: String) throws(HostError) -> ForeignWork? {
    guard let found = try entries(of: path) else { return nil }
    let configuration = path + "/nginx.conf"
    if try HostFile.status(configuration)?.kind == .file,
      try HostReader(configuration).read(serverStart.utf8.count).elementsEqual(serverStart.utf8)
    {
      return nil
    }
    return ForeignWork(
      message: "\(path) contains \(described(found[0].name)), which imagegen serve did not write",
      help: "use --logs with a new or empty directory")
  }

  /// How the configuration of nginx begins that `serve` writes.
  public static let serverStart = "daemon off;\nuser root;\nmaster_process off;\n"

  /// A file of known findings, which is written again. One that is damaged is still ours.
  public static func objection(toWritingBaseline path: String) throws(HostError) -> ForeignWork? {
    let bytes: [UInt8]
    do throws(HostError) {
      bytes = try HostReader(path).read(4096)
    } catch {
      if error.isAbsence { return nil }
      throw error
    }
    let text = String(decoding: bytes, as: UTF8.self)
    if text.allSatisfy(\.isWhitespace) || text.contains("\"findings\"") || text.contains("\"fingerprint\"") {
      return nil
    }
    return ForeignWork(
      message: "\(path) is not a baseline, so it is not overwritten",
      help: "use --baseline with a new file, for example known.json")
  }

  // MARK: Looking

  /// What is in a directory; `nil` when there is none, or nothing in it that says whose it is.
  private static func entries(of path: String) throws(HostError) -> [DirectoryEntry]? {
    let found: [DirectoryEntry]
    do throws(HostError) {
      found = try HostFile.list(path).filter { !neutral.contains($0.name) }
    } catch {
      if error.isAbsence { return nil }
      throw error
    }
    return found.isEmpty ? nil : found
  }

  private static func described(_ name: String) -> String {
    switch name {
    case "fleet.yaml": "profiles (fleet.yaml)"
    case "authorities", "keys": "secrets (\(name))"
    default: name
    }
  }

  private static func isResult(
    _ entry: DirectoryEntry, in path: String, _ own: OwnResults
  ) throws(HostError) -> Bool {
    if entry.kind == .file { return own.contains(entry.name) }
    if entry.kind == .link {
      // What `nix build` leaves behind can be made again.
      return try HostFile.target(of: path + "/" + entry.name).hasPrefix("/nix/store/")
    }
    guard entry.kind == .directory else { return false }
    if entry.name == "flake" { return true }
    let folder = path + "/" + entry.name
    guard try HostFile.status(folder + "/SHA256SUMS")?.kind == .file,
      try HostFile.status(folder + "/manifest.json")?.kind == .file
    else { return false }
    let start = "{\n  \"version\": 1,"
    return try HostReader(folder + "/manifest.json").read(start.utf8.count).elementsEqual(start.utf8)
  }
}
