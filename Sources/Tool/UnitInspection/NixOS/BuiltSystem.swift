internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// A NixOS system that Nix has built, such as the link `result`, or the part of one that `nixosModules.lint` lays out.
struct BuiltSystem: Sendable {
  /// The directory as the user names it.
  let directory: String
  let systemdVersion: Int
  private let release: String
  /// The Nix store that has the system's packages.
  private let store: String
  /// The user's own definitions, or `nil` if the directory does not list them.
  private let definitions: DefinitionsFile?

  /// Returns `nil` for a path that is not such a system.
  init?(at path: String) throws(CommandFailure) {
    let real = HostFile.real(path)
    let version: [UInt8]
    do throws(HostError) {
      guard path != UnitPlaces.input, try HostFile.status(real)?.kind == .directory,
        try HostFile.status(real + "/nixos-version") != nil, try HostFile.status(real + "/systemd") != nil
      else { return nil }
      version = try HostFile.read(HostFile.real(real + "/nixos-version"), limit: 4096)
    } catch {
      throw .environment(error)
    }
    // The package is named like HASH-systemd-260.2 or HASH-systemd-minimal-260.2.
    let package = HostFile.real(real + "/systemd")
    let numbers = package.pieces(at: "/").suffix(1).flatMap { $0.pieces(at: "-") }.dropFirst()
    guard let systemdVersion = numbers.lazy.compactMap({ Int($0.prefix { $0 != "." }) }).first else {
      throw .usage(
        "\(path)/systemd does not lead to a package of systemd with a version",
        help: "name a whole system, as `nixos-rebuild build` makes it")
    }
    directory = WorkingFolder.trimmed(path)
    self.systemdVersion = systemdVersion
    release = String(decoding: version, as: UTF8.self).spaceSeparatedWords.first ?? ""
    store = WorkingFolder.parent(of: package)
    definitions = try DefinitionsFile(at: directory + "/" + DefinitionsFile.name)
  }

  var description: String { "NixOS \(release) (systemd \(systemdVersion))" }

  var hasDefinitions: Bool { definitions != nil }

  /// Reads the units of one manager, or returns `nil` if the system has none for users.
  func host(
    for manager: StockKnowledge.Manager, registering registry: inout SourceRegistry, leftOut: inout [LeftOut]
  ) throws(CommandFailure) -> HostUnits? {
    let units = directory + (manager == .user ? "/etc/systemd/user" : "/etc/systemd/system")
    var reader = UnitReader(registry, root: "/")
    do throws(HostError) {
      if manager == .user, try HostFile.status(units) == nil { return nil }
      try reader.readInstalled(units, place: HostFile.real(units))
    } catch {
      throw .environment(error)
    }
    if manager == .system {
      let etc = directory + "/etc"
      reader.readTables(in: etc, place: HostFile.real(etc), systemdVersion: SystemdVersion(systemdVersion))
    }
    registry = reader.registry
    leftOut += reader.leftOut
    var host = HostUnits(
      title: directory, files: LintTarget(reader.entries), root: directory,
      stock: .onlyLinkedUnits(for: manager),
      linkedFiles: reader.linkedFiles)
    host.system = self
    return host
  }

  /// Lints the units of one of the system's managers.
  func findings(in host: HostUnits, settings projectSettings: LintSettings) -> Report {
    var settings = projectSettings
    if !settings.isVersionGiven { settings.systemdVersion = systemdVersion }
    settings.isVersionGiven = true
    settings.isInstalled = true
    settings.ignored += UnitLintRules.assumingDebian.map(\.description)
    settings.pathInProject = { _ in nil }
    settings.files = RootSurvey.files(namedBy: host.set, inStore: store)
    settings.definitions = OwnDefinitions(
      definitions?.definitions(for: host.stock.manager),
      packageFiles: Set(host.linkedFiles.filter { Self.isInPackage($0.value) }.keys))
    return UnitLint.run(host.set, asked: nil, settings, stock: host.stock)
  }

  /// Returns whether a file is in a package's directory of units. NixOS gives each unit that it writes a store path of its own.
  private static func isInPackage(_ file: String) -> Bool {
    ["/systemd/system/", "/systemd/user/"].contains { file.contains($0) }
  }
}
