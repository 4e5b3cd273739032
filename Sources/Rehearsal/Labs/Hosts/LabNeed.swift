internal import Diagnostics

/// Something that this machine must have for a lab.
enum LabNeed: Equatable {
  case program(String)
  /// Subordinate user and group ids for this user.
  case ids(String)
  case namespaces
  case cgroup

  private static let packages: [String: String] = [
    "ip": "iproute2", "unshare": "util-linux", "nsenter": "util-linux", "findmnt": "util-linux",
    "ssh": "openssh-client", "ssh-keygen": "openssh-client", "newuidmap": "uidmap",
  ]

  /// Reads a line of the scripts' `needs`.
  init?(_ line: Substring) {
    let words: [String] = line.split(separator: " ", maxSplits: 1).map(String.init)
    switch (words.first, words.dropFirst().first) {
    case ("program", let name?): self = .program(name)
    case ("ids", let user?): self = .ids(user)
    case ("namespaces", nil): self = .namespaces
    case ("cgroup", nil): self = .cgroup
    default: return nil
    }
  }

  var failure: CommandFailure { Self.failure(of: [self]) }

  /// All at once, so that nobody has to try again to learn of the next one.
  static func failure(of needs: [LabNeed]) -> CommandFailure {
    CommandFailure(
      status: .environment, message: "a lab needs " + needs.map(\.subject).joined(separator: ", and "),
      help: needs.map(\.remedy).joined(separator: "; "))
  }

  private var subject: String {
    switch self {
    case .program(let name): "the program \(name)"
    case .ids(let user): "65536 subordinate ids for \(user) in /etc/subuid and /etc/subgid"
    case .namespaces: "user namespaces, which this machine refuses"
    case .cgroup: "a cgroup (version 2) that you may write to"
    }
  }

  private var remedy: String {
    switch self {
    case .program(let name): "run `apt-get install \(Self.packages[name] ?? name)` as root"
    case .ids(let user):
      "run `usermod --add-subuids RANGE --add-subgids RANGE \(user)` as root, with a range that nobody has, "
        + "such as 1000000-1065535"
    case .namespaces:
      "look at the sysctls user.max_user_namespaces and kernel.apparmor_restrict_unprivileged_userns, "
        + "or leave the container that you are in"
    case .cgroup: "log in so that `systemctl --user status` works: over ssh or at a console, not with su"
    }
  }
}
