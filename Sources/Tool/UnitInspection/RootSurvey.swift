internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// Looks at the files of a root tree that its units name. Links are followed as they lead inside the tree,
/// so that none leads out of it.
struct RootSurvey {
  private var paths: RootPaths
  /// A package lacks what other packages bring: programs, interpreters, accounts and units.
  private var isWhole = true
  /// The file systems of fstab whose files the tree does not show.
  private var unmounted: [String] = []

  /// More paths than the units of a host name.
  private static let maximum = 200_000
  /// Accounts and configuration of the boot are small, environment files smaller still.
  private static let maximumBytes = 1 << 20
  private static let maximumEnvironment = 1 << 16
  private static let maximumFiles = 4_096
  /// The kernel reads so much of a script to find its interpreter (execve(2)).
  private static let headLength = 256

  /// What is known of a root that units were read from.
  static func files(of root: String, isWhole: Bool, _ selection: UnitSelection) -> KnownFiles {
    var survey = RootSurvey(root: root)
    survey.isWhole = isWhole
    let hosts: [HostUnits] = selection.hosts
    var files = survey.files(
      for: hosts.count == 1 ? hosts[0].set : UnitSet(entries: hosts.flatMap(\.files.entries)))
    for host in selection.hosts { files.unitFiles.merge(modes(of: host)) { $1 } }
    return files
  }

  /// Returns what is at the paths that the units of a built system name in the Nix store.
  ///
  /// Nothing is known of a package that is not in the store, or of any other path.
  static func files(namedBy set: UnitSet, inStore store: String) -> KnownFiles {
    var survey = RootSurvey(root: "/")
    var files = KnownFiles()
    for path in files.paths(namedBy: set).prefix(maximum) {
      guard let package = WorkingFolder.relative(path, to: store)?.pieces(at: "/").first,
        survey.has(store + "/" + package)
      else { continue }
      // The owner and the interpreter on this machine say nothing about those on the host.
      if case .missing = survey.look(path) { files.paths[path] = .missing }
    }
    return files
  }

  /// The permission bits of the files that were read.
  private static func modes(of host: HostUnits) -> [SourceID: KnownFile] {
    var modes: [SourceID: KnownFile] = [:]
    for entry in host.files.entries {
      guard case .file = entry.content, let path = host.file(of: entry.source) else { continue }
      do throws(HostError) {
        if let status = try HostFile.status(path), status.kind == .file {
          modes[entry.source] = KnownFile(.file, mode: status.mode, owner: status.owner)
        }
      } catch {
        continue
      }
    }
    return modes
  }

  private init(root: String) { paths = RootPaths(root: root) }

  /// Before its first boot, NixOS has /etc/static in its place.
  static func hasShell(_ root: String) -> Bool {
    var paths: RootPaths = RootPaths(root: root)
    return ["/bin/sh", "/usr/bin/sh", "/etc/static"].contains { (try? paths.place(of: $0).get()) != nil }
  }

  /// Returns whether a root has the generator that enables cloud-init at boot, and has not switched it off.
  static func enablesCloudInit(_ root: String) -> Bool {
    var paths = RootPaths(root: root)
    let exists = { (path: String) in (try? paths.place(of: path).get()) != nil }
    return ["/lib", "/usr/lib"].contains { exists($0 + "/systemd/system-generators/cloud-init-generator") }
      && !exists("/etc/cloud/cloud-init.disabled")
  }

  /// What is at the paths that units name, and who has an account.
  private mutating func files(for set: UnitSet) -> KnownFiles {
    var files = KnownFiles()
    files.isComplete = isWhole
    files.isOfPackage = !isWhole
    unmounted = emptyMountPoints()
    files.programDirectories = programDirectoriesOfNixOS() ?? files.programDirectories
    files.managerVariables = managerVariables()
    for path in files.paths(namedBy: set).prefix(Self.maximum) { add(path, to: &files) }
    for folder in ["usr/lib", "lib", "usr/local/lib", "run", "etc"] {
      for bytes in contents(of: "/" + folder + "/tmpfiles.d") { files.add(tmpfiles: bytes) }
      for bytes in contents(of: "/" + folder + "/udev/rules.d", suffix: ".rules") {
        files.add(udevRules: bytes)
      }
    }
    for value in Set(set.units.flatMap { $0.values(.environmentFile) }) {
      addEnvironmentFile(String(value.trimmingPrefix("-")), to: &files)
    }
    files.isFstabKnown = isWhole && (!has("/etc/fstab") || bytes("/etc/fstab") != nil)
    files.accounts = isWhole ? accounts() : nil
    if !isWhole {
      let missing = files.paths.filter { if case .missing = $0.value { !isMisspelt($0.key) } else { false } }
      for path in missing.keys { files.paths[path] = nil }
    }
    return files
  }

  private mutating func addEnvironmentFile(_ path: String, to files: inout KnownFiles) {
    if case .missing = look(path), !files.mayComeAtBoot(path) { return }
    files.environmentFiles[path] = bytes(path, limit: Self.maximumEnvironment)
    if files.environmentFiles[path] == nil { files.unreadFiles.insert(path) }
  }

  /// There, systemd looks only in its own package. `nil` for other systems.
  private mutating func programDirectoriesOfNixOS() -> [String]? {
    guard ["/etc/NIXOS", "/etc/static", "/nixos-version"].contains(where: { has($0) }) else { return nil }
    let systems: [String] = ["/run/current-system", "/nix/var/nix/profiles/system", ""]
    return systems.map { $0 + "/systemd/bin" }.compactMap { try? paths.place(of: $0).get().path }
  }

  private mutating func emptyMountPoints() -> [String] {
    rows(of: "/etc/fstab").compactMap { $0.dropFirst().first }.filter {
      $0.hasPrefix("/") && names(in: $0).isEmpty
    }
  }

  private mutating func managerVariables() -> Set<String> {
    var texts: [[UInt8]] = []
    for file in ["/etc/systemd/system.conf", "/usr/lib/systemd/system.conf"] {
      texts.append(bytes(file) ?? [])
      texts += contents(of: file + ".d")
    }
    let lines: [UnitSource.Assignment] = texts.flatMap {
      UnitSource($0, source: SourceID(index: 0)).assignments
    }
    let words: [String] = lines.filter { $0.key == "DefaultEnvironment" }.flatMap {
      UnitWords.names($0.value)
    }
    return Set(words.map { word in String(word.prefix { $0 != "=" }) })
  }

  /// Whether accounts also come from a server. Many systems name sss without using it.
  private mutating func asksForAccounts() -> Bool {
    let servers: [String] = ["ldap", "nis", "winbind"] + (has("/etc/sssd/sssd.conf") ? ["sss"] : [])
    return rows(of: "/etc/nsswitch.conf").contains {
      $0.first == "passwd:" && $0.contains(where: servers.contains)
    }
  }

  /// The words of each line, without comments.
  private mutating func rows(of path: String) -> [[String]] {
    String(decoding: bytes(path) ?? [], as: UTF8.self).split(separator: "\n").map { line in
      line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map(String.init)
    }
  }

  private mutating func has(_ path: String) -> Bool { (try? paths.place(of: path).get()) != nil }

  /// Whether the tree has a file whose name is nearly the same, in the same directory.
  private mutating func isMisspelt(_ path: String) -> Bool {
    let parent = WorkingFolder.parent(of: path)
    let name = path.split(separator: "/").last.map(String.init) ?? ""
    guard case .success(let place) = paths.place(of: parent), place.kind == .directory else { return false }
    do throws(HostError) {
      return try HostFile.list(paths.host(place.path)).contains {
        NameLikeness.isMisspelt(name, for: $0.name)
      }
    } catch {
      return false
    }
  }

  private mutating func add(_ path: String, to files: inout KnownFiles) {
    guard files.paths[path] == nil else { return }
    let found = look(path)
    files.paths[path] = found
    guard case .found(let file) = found, let interpreter = file.interpreter, files.paths[interpreter] == nil,
      interpreter.utf8.first == UInt8(ascii: "/")
    else { return }
    files.paths[interpreter] = look(interpreter)
  }

  private mutating func accounts() -> KnownAccounts? {
    // Systems whose /usr is an image keep their own accounts there.
    let folders = ["/etc", "/usr/lib", "/usr/etc"]
    let users = folders.compactMap { bytes($0 + "/passwd") }
    guard !users.isEmpty, !asksForAccounts() else { return nil }
    var accounts = KnownAccounts()
    for bytes in users { accounts.add(database: bytes, isGroup: false) }
    for bytes in folders.compactMap({ bytes($0 + "/group") }) { accounts.add(database: bytes, isGroup: true) }
    for folder in ["/etc/userdb", "/run/userdb", "/usr/local/lib/userdb", "/usr/lib/userdb"] {
      for name in names(in: folder) { accounts.add(record: name) }
    }
    for folder in ["usr/lib", "lib", "usr/local/lib", "run", "etc"] {
      for bytes in contents(of: "/" + folder + "/sysusers.d") { accounts.add(sysusers: bytes) }
    }
    return accounts
  }

  private mutating func names(in folder: String) -> [String] {
    guard case .success(let place) = paths.place(of: folder), place.kind == .directory else { return [] }
    return (try? HostFile.list(paths.host(place.path)).map(\.name)) ?? []
  }

  /// The files of a folder of configuration.
  private mutating func contents(of folder: String, suffix: String = ".conf") -> [[UInt8]] {
    let files: [String] = names(in: folder).prefix(Self.maximumFiles).filter { $0.hasSuffix(suffix) }
    return files.compactMap { bytes(folder + "/" + $0) }
  }

  private mutating func bytes(_ path: String, limit: Int = Self.maximumBytes) -> [UInt8]? {
    guard case .success(let place) = paths.place(of: path), place.kind == .file else { return nil }
    return try? HostFile.read(paths.host(place.path), limit: limit)
  }

  private mutating func look(_ path: String) -> KnownPath {
    let place: String
    switch paths.place(of: path) {
    case .success(let found): place = found.path
    case .failure(.missing), .failure(.dangling):
      return unmounted.contains { WorkingFolder.relative(path, to: $0) != nil } ? .unknown : .missing
    case .failure(.circle), .failure(.unknown): return .unknown
    }
    guard let status = paths.status(of: place) else { return .unknown }
    var head: [UInt8] = []
    if status.kind == .file, status.mode & 0o111 != 0 {
      do throws(HostError) {
        let reader = try HostReader(paths.host(place))
        head = try reader.read(Self.headLength)
      } catch {
        return .unknown
      }
    }
    let kind: KnownFile.Kind =
      switch status.kind {
      case .file: .file
      case .directory: .directory
      case .link, .other: .other
      }
    return .found(
      KnownFile(
        kind, mode: status.mode, owner: status.owner, head: head, exposedFolder: exposedFolder(above: place)))
  }

  /// The first folder above a path without links that everybody may write; the sticky bit protects what
  /// lies in it.
  private mutating func exposedFolder(above place: String) -> String? {
    var path = ""
    for part in place.utf8.split(separator: UInt8(ascii: "/")).dropLast() {
      path += "/" + String(Substring(part))
      if let status = paths.status(of: path), status.mode & 0o1002 == 0o002 { return path }
    }
    return nil
  }
}
