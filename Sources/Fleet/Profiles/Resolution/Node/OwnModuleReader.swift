internal import Diagnostics
internal import FleetModel
internal import Host
internal import Synchronization

/// Reads NixOS modules of a fleet's directory, with everything that they import by relative path.
///
/// Nodes of a role have the same modules, so each file is read once. Their syntax is checked later, all together.
final class OwnModuleReader: Sendable {
  /// What is wrong with a module, before it is known which profile names it.
  struct Flaw: Sendable {
    let rule: Rule
    let message: String
    let help: String
  }

  /// The files of a module, in order of path.
  struct Found: Sendable {
    fileprivate(set) var files: [OwnModule.File] = []
    fileprivate(set) var flaws: [Flaw] = []
  }

  private struct Key: Hashable {
    let folder: String
    let path: String
  }

  /// A file with the paths that it names. Only a Nix file names any.
  fileprivate typealias ScannedFile = (file: OwnModule.File, scan: NixScan?)

  /// This bounds the memory where every node has files of its own.
  private static let limit: Int = 1_024

  private let modules: Mutex<[Key: Found]> = Mutex([:])
  private let files: Mutex<[Key: ScannedFile]> = Mutex([:])
  /// The Nix files of the intact modules, each with the first place in the profiles that brings it in.
  private let uses: Mutex<[Key: ModuleSyntaxCheck.File]> = Mutex([:])

  /// The syntax errors in the modules that were read so far.
  var syntaxFindings: Report { ModuleSyntaxCheck(uses.withLock { Array($0.values) }).report }

  func read(_ path: Sourced<String>, in folder: ProfileFolder) -> Found {
    let found = find(path.value, in: folder)
    guard found.flaws.isEmpty else { return found }
    uses.withLock { uses in
      for file in found.files where file.path.hasSuffix(".nix") {
        let key = Key(folder: folder.path, path: file.path)
        if let known = uses[key]?.span, let span = path.span, known < span { continue }
        uses[key] = ModuleSyntaxCheck.File(folder: folder, path: file.path, span: path.span)
      }
    }
    return found
  }

  private func find(_ path: String, in folder: ProfileFolder) -> Found {
    let key = Key(folder: folder.path, path: path)
    if let found = modules.withLock({ $0[key] }) { return found }
    var reading = OwnModuleReading(reader: self, folder: folder, module: path)
    let found = reading.run()
    modules.withLock { if $0.count < Self.limit { $0[key] = found } }
    return found
  }

  fileprivate func scan(_ path: String, in folder: ProfileFolder) throws(HostError) -> ScannedFile {
    let key = Key(folder: folder.path, path: path)
    if let known = files.withLock({ $0[key] }) { return known }
    let reader = try HostFolder(folder.path).openBelow(path)
    let isExecutable = reader.status.mode & 0o100 != 0
    let bytes = try reader.readAll(limit: ProfileLimits.fileBytes)
    let scanned = (
      OwnModule.File(path: path, bytes: bytes, isExecutable: isExecutable),
      path.hasSuffix(".nix") ? NixScan(bytes) : nil
    )
    files.withLock { if $0.count < Self.limit { $0[key] = scanned } }
    return scanned
  }
}

/// Follows one module's relative paths.
private struct OwnModuleReading {
  private static let mostFiles = 1000
  private static let mostBytes = 16 << 20

  let reader: OwnModuleReader
  let folder: ProfileFolder
  let module: String
  private var files: [String: OwnModule.File] = [:]
  private var flaws: [OwnModuleReader.Flaw] = []
  private var size = 0

  init(reader: OwnModuleReader, folder: ProfileFolder, module: String) {
    self.reader = reader
    self.folder = folder
    self.module = module
  }

  mutating func run() -> OwnModuleReader.Found {
    if let scan = read(module, named: "Nix module \(module)") { follow(scan, of: module) }
    return OwnModuleReader.Found(
      files: files.values.sorted { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }, flaws: flaws)
  }

  // MARK: Files

  /// Takes a file, and returns the paths that it names; `nil` where it is known already, unreadable or not Nix.
  private mutating func read(_ path: String, named name: String) -> NixScan? {
    guard files[path] == nil, flaws.isEmpty else { return nil }
    guard TargetPath("/" + path) != nil else {
      refuse(
        "\(name) has a name that cannot be copied", help: "choose a shorter name without control characters")
      return nil
    }
    do throws(HostError) {
      let (file, scan) = try reader.scan(path, in: folder)
      size += file.bytes.count
      guard files.count < Self.mostFiles, size <= Self.mostBytes else {
        refuse(
          "Nix module \(module) brings more than \(Self.mostFiles) files or \(Self.mostBytes >> 20) MiB",
          help: "refer to the files that it needs instead of their directory")
        return nil
      }
      files[path] = file
      return scan
    } catch {
      let message =
        error.isAbsence
        ? "\(name) does not exist"
        : error.isLackOfSpace
          ? "\(name) is larger than 1 MiB" : "\(name) is not a regular file in the fleet's directory"
      refuse(message, help: "copy the file itself to \(folder.shown(path))")
      return nil
    }
  }

  private mutating func refuse(_ message: String, help: String) {
    flaws.append(OwnModuleReader.Flaw(rule: ProfileRules.unreadable, message: message, help: help))
  }

  private mutating func follow(_ scan: NixScan, of file: String) {
    for path in scan.searchPaths {
      refuse(
        file, "\(path.line)", "\(path.message) does not exist in a flake",
        help: "use `modulesPath` for NixOS' own modules, `pkgs` or `inputs.nixpkgs` for packages")
    }
    for path in scan.absoluteFiles where !scan.optional.contains(path.message) {
      refuse(
        file, "\(path.line)", "a flake cannot read \(path.message)",
        help: "copy the file to \(folder.shown("")), and refer to it by a relative path")
    }
    for path in scan.paths where flaws.isEmpty {
      guard let target = Self.resolve(path.text, from: file) else {
        refuse(
          "\(file) refers to \(path.text), which is outside the fleet's directory",
          help: "copy what it needs to \(folder.shown("")), and change the path in \(file)")
        return
      }
      guard !target.isEmpty else {
        refuse(
          "\(file) refers to \(path.text), which is the fleet's whole directory",
          help: "move the files that it needs to a directory of their own")
        return
      }
      take(target, writtenAs: path.text, in: file, isOptional: scan.optional.contains(path.text))
    }
  }

  private mutating func take(_ path: String, writtenAs text: String, in file: String, isOptional: Bool) {
    do throws(HostError) {
      if let entries = try Self.entries(of: path, in: folder) {
        for entry in entries where entry.name != ".git" && flaws.isEmpty {
          take(path + "/" + entry.name, writtenAs: text + "/" + entry.name, in: file, isOptional: false)
        }
        return
      }
    } catch {
      return refuse(folder.message(of: error), help: "make \(folder.shown(path)) readable")
    }
    if isOptional, ((try? HostFile.status(folder.path + "/" + path)) ?? nil) == nil { return }
    if let scan = read(path, named: "\(text), which \(file) refers to,") { follow(scan, of: path) }
  }

  /// What is in a directory; `nil` where the path leads to something else.
  private static func entries(
    of path: String, in folder: ProfileFolder
  ) throws(HostError) -> [DirectoryEntry]? {
    var directory = try HostFolder(folder.path)
    for part in path.split(separator: "/") {
      guard let next = try directory.openIfThere(String(part)) else { return nil }
      directory = next
    }
    return try directory.list()
  }

  /// A relative path from a file, seen from the fleet's directory; `nil` where it leads out of that.
  private static func resolve(_ path: String, from file: String) -> String? {
    var parts = file.split(separator: "/").dropLast().map(String.init)
    for part in path.split(separator: "/") where part != "." {
      if part != ".." {
        parts.append(String(part))
      } else if parts.popLast() == nil {
        return nil
      }
    }
    return parts.joined(separator: "/")
  }

  private mutating func refuse(_ file: String, _ line: String, _ message: String, help: String) {
    flaws.append(
      OwnModuleReader.Flaw(
        rule: ProfileRules.unusableModule, message: "\(file):\(line): \(message)", help: help))
  }
}
