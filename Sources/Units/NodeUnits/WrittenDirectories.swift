import Diagnostics
import DiskPlanning
import FleetModel
import Hardening

/// The directories that are created for the accounts of a node's services. One that exists stays as it is.
struct WrittenDirectories {
  struct Directory {
    let path: Sourced<TargetPath>
    let owner: AccountName
  }

  static let mode = FileMode(0o750)

  /// In order of path, so each comes before those inside it.
  let all: [Directory]
  /// Whether tmpfiles.d(5) can leave an existing directory alone: its `:` prefix came with systemd 252. With an older
  /// one, each unit creates its directories before it starts.
  let usesTemporaryFiles: Bool
  /// systemd-tmpfiles may run before these are mounted, so units create their directories there too.
  private let lateMounts: [DataDisks.Mount]

  /// Every system has them, and a line of ours would replace the system's own in tmpfiles.d.
  private static let systemDirectories: Set = [
    "/", "/dev", "/dev/shm", "/etc", "/home", "/proc", "/root", "/run", "/run/lock", "/srv", "/sys", "/tmp",
    "/usr",
    "/var", "/var/cache", "/var/lib", "/var/lock", "/var/log", "/var/run", "/var/spool", "/var/tmp",
  ]

  init(_ node: Node) {
    usesTemporaryFiles = node.target.leastSystemdVersion >= 252
    lateMounts = DataDisks(node).mounts
    var found: [TargetPath: Directory] = [:]
    for service in node.services where !node.leavesDirectoriesToModule(of: service) {
      guard case .account(let account) = service.identity else { continue }
      for path in service.writablePaths where !Self.systemDirectories.contains(path.value.description) {
        if node.services.contains(where: { $0.files.contains { $0.path.value == path.value } }) { continue }
        found[path.value] = Directory(path: path, owner: account.value)
      }
    }
    // systemd-tmpfiles refuses to go from an account's directory into one of root's, so what lies on the way to a
    // directory or a link further in belongs to the account too.
    var inner = found.values.map(\.path) + node.services.compactMap(\.workingDirectory)
    for program in node.target.isNixOS && !found.isEmpty ? node.services.flatMap(\.programs) : [] {
      let top: TargetPath = program.directoryPath ?? program.path.value
      guard found.keys.contains(where: { $0.isAtOrBelow(top) || top.isAtOrBelow($0) }) else { continue }
      inner += Set(program.linksOnNixOS.compactMap(\.path.parent)).map { Sourced($0, program.path.origin) }
    }
    for path in inner.sorted(by: { $0.value < $1.value }) {
      var owner: AccountName?
      for step in path.value.steps {
        if let known = found[step] {
          owner = known.owner
        } else if let owner {
          found[step] = Directory(path: Sourced(step, path.origin), owner: owner)
        }
      }
    }
    all = found.values.sorted { $0.path.value < $1.path.value }
  }

  /// Whether tmpfiles.d(5) creates the state of a service without a unit of imagegen's. It has to know the user, and must leave
  /// an existing directory alone unless there is no unit to do that.
  func leavesToTemporaryFiles(_ service: Service) -> Bool {
    !service.hasProcess || service.user != nil && usesTemporaryFiles
  }

  /// Those that a service's unit has to create.
  func created(by service: Service) -> [Directory] {
    let own: [Directory] = all.filter { directory in
      !usesTemporaryFiles || lateMounts.contains { $0.holds(directory.path.value.description) }
    }
    guard !own.isEmpty else { return [] }
    let needed = Set(
      (service.writablePaths + [service.workingDirectory].compactMap(\.self)).flatMap(\.value.steps))
    return own.filter { needed.contains($0.path.value) }
  }
}

extension WrittenDirectories.Directory {
  /// The command that creates it unless something is there.
  var command: [ExecWord] {
    let script = #"test -e "$1" || exec install -d -m \#(WrittenDirectories.mode) -o "$2" -g "$2" "$1""#
    return ["/bin/sh", "-c", script, "sh", path.value.description, owner.description].map {
      ExecWord(.text($0), path.origin)
    }
  }
}

extension Node {
  /// Returns whether a NixOS module creates the service's directories, so that `state` and `writes` only name them.
  func leavesDirectoriesToModule(of service: Service) -> Bool {
    target.isNixOS && service.existingUnit != nil
  }
}

extension TargetPath {
  /// The directories that lead to it, the outermost first, and itself.
  var steps: [TargetPath] {
    let parts = description.split(separator: "/")
    return parts.indices.compactMap { TargetPath("/" + parts[...$0].joined(separator: "/")) }
  }
}
