public import Diagnostics
public import FleetModel
import Hardening
import SystemdUnits

/// A line of tmpfiles.d(5).
public struct TemporaryFileLine: Hashable, Sendable {
  /// What it does.
  public enum Kind: String, Sendable {
    /// Makes a directory, and leaves one that is there as it is.
    case directory = "d"
    /// Sets the rights of what is there.
    case rights = "z"
  }

  /// What it does.
  public let kind: Kind
  /// The file or directory.
  public let path: TargetPath
  /// Its permissions; `nil` leaves those of what is there.
  public let mode: FileMode?
  /// Its owner and group; `nil` leaves those of what is there.
  public let owner: AccountName?
  /// Why.
  public let origin: Origin

  /// Its group, if that is not the owner's.
  var group: AccountName?
  /// Whether a directory that is there keeps its mode and owner.
  var isLeftAlone: Bool = true

  /// The line, without line feed.
  public var text: String {
    // A target path holds no control character, so that there is always a spelling.
    let path = UnitQuoting.listWord(path.description) ?? path.description
    let prefix = kind == .directory && isLeftAlone ? ":" : ""
    let owner = owner.map { prefix + $0.description } ?? "-"
    return
      "\(kind.rawValue) \(path) \(mode.map { prefix + $0.description } ?? "-") \(owner) \(group?.description ?? owner) -"
  }
}

extension NodeUnits {
  /// The directories and rights that the node's units count on and systemd does not make for them:
  /// `ReadWritePaths=` and `WorkingDirectory=` name what has to exist. In order of path.
  ///
  /// Only what a service writes belongs to its account: systemd-tmpfiles refuses to follow a path
  /// from a folder of an account's to a file of root's, as the account could have put it there.
  public static func temporaryFiles(for node: Node) -> [TemporaryFileLine] {
    var lines: [TargetPath: TemporaryFileLine] = [:]
    func add(
      _ kind: TemporaryFileLine.Kind, _ path: Sourced<TargetPath>, _ mode: FileMode?, _ owner: AccountName?
    ) {
      guard path.value != .root else { return }
      lines[path.value] = TemporaryFileLine(
        kind: kind, path: path.value, mode: mode, owner: owner, origin: path.origin)
    }
    let written = WrittenDirectories(node)
    for service in node.services {
      if let path = service.workingDirectory, !isManaged(path.value, by: service), lines[path.value] == nil,
        !written.all.contains(where: { $0.path.value == path.value })
      {
        add(.directory, path, nil, nil)
      }
    }
    for directory in written.all where written.usesTemporaryFiles {
      add(.directory, directory.path, WrittenDirectories.mode, directory.owner)
    }
    for admin in node.access.admins where node.target.hasApt {
      guard let home = TargetPath("/home/\(admin.name.value)") else { continue }
      add(.directory, Sourced(home, admin.name.origin), FileMode(0o700), admin.name.value)
      lines[home]?.isLeftAlone = written.usesTemporaryFiles
    }
    for service in node.services {
      for path in service.ownedDirectories
      where written.leavesToTemporaryFiles(service) && !node.leavesDirectoriesToModule(of: service) {
        add(.directory, path, FileMode(0o700), service.user ?? .root)
        lines[path.value]?.isLeftAlone = written.usesTemporaryFiles
      }
      for file in service.files where (file.owner.value != .root || file.group != nil) && !file.isMadeOnNode {
        add(.rights, file.path, file.mode.value, file.owner.value)
        lines[file.path.value]?.group = file.group?.value
      }
      if let file = service.environmentFile, file.owner.value != .root {
        add(.rights, file.path, file.mode.value, file.owner.value)
      }
    }
    for delivery in node.deliveries where delivery.owner != .root {
      add(.rights, delivery.path, delivery.mode, delivery.owner)
    }
    return lines.values.sorted { $0.path < $1.path }
  }

  /// The directories that a node with this release would name as written to, also those of raw directives.
  public static func writtenDirectories(of node: Node) -> Set<String> {
    let named: [String] = (units(for: node).value ?? []).flatMap {
      $0.values("StateDirectory", in: "Service")
    }
    let states: [String] =
      node.services.flatMap(\.statePaths) + named.flatMap { $0.split(separator: " ").map(String.init) }
    let owned: [TemporaryFileLine] = temporaryFiles(for: node).filter {
      $0.kind == .directory && $0.owner != nil
    }
    return Set(states.map { "/var/lib/" + $0 } + owned.map(\.path.description))
  }

  /// Whether systemd makes the directory itself: state and run-time directories.
  private static func isManaged(_ path: TargetPath, by service: Service) -> Bool {
    let made =
      service.state.map { $0.hostPath.value }
      + (service.runtimeDirectory.map { ["/run/" + $0.value] } ?? [])
    return made.contains { path.description == $0 || path.description.hasPrefix($0 + "/") }
  }
}
