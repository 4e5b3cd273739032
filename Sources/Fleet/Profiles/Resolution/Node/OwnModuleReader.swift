internal import Diagnostics
internal import FleetModel
internal import Host
internal import Synchronization

/// Reads NixOS modules of a fleet's directory, with everything that they import by relative path.
///
/// Nodes of a role have the same modules: each is read and parsed once.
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

  /// Where nodes differ more than this, remembering helps little and takes much room.
  private static let limit = 64

  private let known = Mutex<[Key: Found]>([:])

  func read(_ path: String, in folder: ProfileFolder) -> Found {
    let key = Key(folder: folder.path, path: path)
    if let found = known.withLock({ $0[key] }) { return found }
    var reading = OwnModuleReading(folder: folder, module: path)
    let found = reading.run()
    known.withLock { if $0.count < Self.limit { $0[key] = found } }
    return found
  }
}

/// Follows one module's relative paths.
private struct OwnModuleReading {
  private static let mostFiles = 1000
  private static let mostBytes = 16 << 20

  let folder: ProfileFolder
  let module: String
  private var files: [String: OwnModule.File] = [:]
  private var flaws: [OwnModuleReader.Flaw] = []
  private var size = 0

  init(folder: ProfileFolder, module: String) {
    self.folder = folder
    self.module = module
  }

  mutating func run() -> OwnModuleReader.Found {
    if let bytes = read(module, named: "Nix module \(module)") { follow(bytes, of: module) }
    if flaws.isEmpty { checkSyntax() }
    return OwnModuleReader.Found(
      files: files.values.sorted { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }, flaws: flaws)
  }

  // MARK: Files

  /// Takes a file; `nil` where it is known already or cannot be read.
  private mutating func read(_ path: String, named name: String) -> [UInt8]? {
    guard files[path] == nil, flaws.isEmpty else { return nil }
    guard TargetPath("/" + path) != nil else {
      refuse(
        "\(name) has a name that cannot be copied", help: "choose a shorter name without control characters")
      return nil
    }
    do throws(HostError) {
      let reader = try HostFolder(folder.path).openBelow(path)
      let isExecutable = reader.status.mode & 0o100 != 0
      let bytes = try reader.readAll(limit: ProfileLimits.fileBytes)
      size += bytes.count
      guard files.count < Self.mostFiles, size <= Self.mostBytes else {
        refuse(
          "Nix module \(module) brings more than \(Self.mostFiles) files or \(Self.mostBytes >> 20) MiB",
          help: "refer to the files that it needs instead of their directory")
        return nil
      }
      files[path] = OwnModule.File(path: path, bytes: bytes, isExecutable: isExecutable)
      return bytes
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

  private mutating func follow(_ bytes: [UInt8], of file: String) {
    guard file.hasSuffix(".nix") else { return }
    let scan = NixScan(bytes)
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
    if let bytes = read(path, named: "\(text), which \(file) refers to,") { follow(bytes, of: path) }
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

  // MARK: Syntax

  /// By Nix itself where it is installed, else by imagegen's own parser.
  private mutating func checkSyntax() {
    let modules = files.keys.filter { $0.hasSuffix(".nix") }.sorted()
    guard !modules.isEmpty else { return }
    if let isWhole = parses(modules) {
      if !isWhole { for file in modules { checkSyntax(of: file) } }
      return
    }
    for file in modules {
      if let flaw = files[file].flatMap({ NixScan.syntaxError(in: $0.bytes) }) {
        refuse(file, "\(flaw.line)", flaw.message)
      }
    }
  }

  private mutating func refuse(_ file: String, _ place: String, _ message: String, help: String? = nil) {
    flaws.append(
      OwnModuleReader.Flaw(
        rule: ProfileRules.unusableModule, message: "\(file):\(place): \(message)",
        help: help ?? "correct line \(place.prefix { $0 != ":" }) of \(folder.shown(file))"))
  }

  /// `nil` where Nix is not installed or cannot run.
  private func parses(_ modules: [String]) -> Bool? {
    guard let result = Self.parse(modules, in: folder) else { return nil }
    return result.status == 0 ? true : Self.complaint(result) == nil ? nil : false
  }

  private mutating func checkSyntax(of file: String) {
    guard let result = Self.parse([file], in: folder), let complaint = Self.complaint(result) else { return }
    refuse(file, complaint.place, complaint.message)
  }

  private static func parse(_ files: [String], in folder: ProfileFolder) -> HostProgram.Result? {
    try? HostProgram.run(
      ["nix-instantiate", "--store", "dummy://", "--parse"] + files.map { "./" + $0 },
      directory: folder.path, seconds: 60)
  }

  /// `error: MESSAGE`, and on a later line `at FILE:LINE:COLUMN:`; `nil` for what is no fault of the file.
  private static func complaint(_ result: HostProgram.Result) -> (place: String, message: String)? {
    let lines = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
    guard let first = lines.first(where: { $0.hasPrefix("error: ") }),
      let place = lines.lazy.compactMap({ line -> String? in
        let words = line.drop { $0 == " " }
        let parts = words.split(separator: ":")
        guard words.hasPrefix("at "), parts.count >= 3 else { return nil }
        let numbers = parts.suffix(2).compactMap { Int($0) }
        return numbers.count == 2 ? "\(numbers[0]):\(numbers[1])" : nil
      }).first
    else { return nil }
    return (place, String(first.dropFirst(7)))
  }
}
