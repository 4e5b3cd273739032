public import Diagnostics
internal import Host
public import ProgramSources
internal import UnitGraphs

/// Where a command line says that units are.
public struct UnitPlaces: Sendable {
  /// The path that stands for the standard input.
  static let input = "-"

  /// Unit files and directories of units.
  public var paths: [String] = []
  /// The root of a file system, whose unit directories are read.
  public var root: String?
  /// Whether the root has the files of one package, and not those of a whole system.
  public var isPackage: Bool = false
  /// The name under which the only path is installed.
  public var name: String?
  /// The same for other files, by `place(of:)`.
  var installedAs: [String: [String]] = [:]
  /// Whether a path that lacks a unit's name is read as a unit or drop-in if it starts like one.
  var namesUnnamedFiles: Bool = true
  /// The files that a playbook installs for the manager of a user, by `place(of:)`.
  var filesOfUsers: Set<String> = []
  /// The systemd whose dependencies the graph has.
  var systemdVersion: SystemdVersion = .unknown
  /// Whether a path may have no units.
  var mayBeEmpty: Bool = false
  /// Whether the files of networkd, tmpfiles.d and sysusers.d are read too. Quadlets always are, for their services.
  var wantsCompanions: Bool = false
  /// Whether one host is wanted. If that is closed, a directory with units stands for these alone.
  private(set) var isOneHost: Bool = false
  /// Nodes as `NODE` or `FLEET/NODE`: their units are generated from profiles.
  public var nodes: [String] = []
  /// Whether all nodes of all fleets are meant.
  public var includesAllNodes: Bool = false
  /// Whether a word of `nodes` may name a fleet.
  var takesFleets: Bool = false
  /// The directories that the sources of a fleet's programs leave out.
  public var project: ProjectPlaces?
  /// The directory that is read as a whole, in place of `paths`.
  public var tree: String?
  /// Whether a node is one because no file has its name.
  private(set) var isGuess = false
  /// Whether nothing exists beyond what is read here.
  public var isClosed = false
  /// Whether the manager of a user starts the units. Directories such as systemd/user say so themselves.
  public var isOfUsers = false
  /// The directory that contains the fleets.
  public let profiles: String

  /// Whether any units are generated from profiles.
  public var hasNodes: Bool { includesAllNodes || !nodes.isEmpty }

  public init(profiles: String) {
    self.profiles = profiles
  }

  /// A file's absolute path, without links in its directories.
  static func place(of path: String) -> String {
    let absolute: String = WorkingFolder().absolute(path)
    return HostFile.real(WorkingFolder.parent(of: absolute)) + "/"
      + (absolute.split(separator: "/").last ?? "")
  }

  /// Takes a word that may name either: what exists in the file system is a path, everything else is a node.
  public init(_ word: String, profiles: String) throws(CommandFailure) {
    self.init(profiles: profiles)
    isOneHost = true
    if word == Self.input {
      paths = [word]
      return
    }
    do throws(HostError) {
      if try HostFile.status(word) == nil { (nodes, isGuess) = ([word], true) } else { paths = [word] }
    } catch {
      throw .environment(error)
    }
  }
}
