internal import Diagnostics

/// Where NixOS has a service's programs, whose files are in the Nix store.
extension Program {
  /// A link that NixOS has where other systems have a file of the program.
  public struct Link: Sendable {
    public let path: TargetPath
    /// The file, relative to `directoryInPackage`.
    public let name: String
  }

  /// Where the running system has a program, whichever generation it is.
  public static func profilePath(_ executable: String) -> String {
    "/run/current-system/sw/bin/" + executable
  }

  /// Whether only other distributions have programs at this path.
  public static func isAbsentOnNixOS(_ path: String) -> Bool {
    ["/bin/", "/sbin/", "/usr/"].contains(where: path.hasPrefix) && !standardPaths.contains(path)
  }

  private static let standardPaths = ["/bin/sh", "/usr/bin/env"]

  /// Whether `path` is a place of NixOS itself, so that the program needs no package of its own.
  public var isPartOfNixOS: Bool {
    let path = path.value.description
    return Self.standardPaths.contains(path)
      || ["/run/current-system/", "/run/wrappers/", "/nix/"].contains(where: path.hasPrefix)
  }

  /// The package of the fleet's flake that has it as a directory. Only its executable is among the system's programs.
  public var treePackage: String? {
    guard let nix = nix?.value, nix.input == "self" else { return nil }
    // References to it are resolved before a build step has shown what it leaves.
    return directory != nil || build != nil || executable.value.contains("/") ? nix.attribute : nil
  }

  /// Where its package has its files; see package.nix.
  public var directoryInPackage: String { treePackage.map { "/libexec/" + $0 } ?? "/bin" }

  /// Its `bin` is a link to the directory that the running system has. NixOS appends that name to each part of a unit's `path`.
  public var treePrefix: String? { treePackage.map { "/run/imagegen-programs/" + $0 } }

  /// Where the running system has one of its files.
  public func runningPath(of name: String) -> String {
    treePrefix.map { "\($0)/bin/\(name)" } ?? Self.profilePath(name)
  }

  /// What a unit runs.
  public var commandOnNixOS: String {
    guard nix == nil else { return runningPath(of: executable.value) }
    if isPartOfNixOS { return path.value.description }
    // With nothing but a path, `executable` is only the service's name.
    return Self.profilePath(executable.span == nil ? path.value.lastComponent : executable.value)
  }

  /// What `{program: NAME}` is outside `command`.
  public var pathOnNixOS: String { nix == nil || canBeLinked ? path.value.description : commandOnNixOS }

  /// Not in directories of NixOS, nor in those that systemd makes for services.
  private var canBeLinked: Bool {
    let path = path.value.description
    return path.hasPrefix("/usr/local/")
      || !["/bin/", "/sbin/", "/usr/", "/lib/", "/lib64/", "/etc/", "/nix/", "/run/", "/var/lib/"].contains(
        where: path.hasPrefix)
  }

  /// One for each file: a link for a whole directory would replace what a service has written there.
  public var linksOnNixOS: [Link] {
    guard let nix, canBeLinked else { return [] }
    let packaged = nix.value.input == "self" ? companions : []
    return [Link(path: path.value, name: executable.value)]
      + packaged.compactMap { file in path(of: file).map { Link(path: $0, name: file.name) } }
  }
}

extension Service {
  /// The directories in whose `bin` it and its tasks look for commands on NixOS. Its own files come last.
  public var searchPrefixesOnNixOS: [String] {
    ["/run/wrappers", "/run/current-system/sw"] + programs.compactMap(\.treePrefix)
  }
}
