/// The checks and defaults that a fleet has opted in to with the `imagegen` key in fleet.yaml.
///
/// All code whose behaviour depends on that key asks this type, and never compares versions itself.
public struct Compatibility: Hashable, Sendable {
  /// Includes every change up to this version of imagegen.
  public static let current: Compatibility = .init(version: DottedVersion(ToolVersion.number))
  /// Describes a fleet without the key, which includes no change.
  public static let unversioned: Compatibility = .init(version: nil)

  private let version: DottedVersion?

  public init(version: DottedVersion?) {
    self.version = version
  }

  /// Returns whether the fleet gets the new behaviour of a change.
  public func includes(_ change: Change) -> Bool {
    isAtLeast(Self.versions[change] ?? change.entry.version)
  }

  /// The version of each change, parsed once because builds ask for them very often.
  private static let versions: [Change: DottedVersion] = Dictionary(
    uniqueKeysWithValues: Change.allCases.map { ($0, $0.entry.version) })

  /// Returns a rule's severity, which is at most a warning until the fleet names the version in `Rule.since`.
  public func severity(of rule: Rule) -> Severity {
    guard let since = rule.since, !isAtLeast(since) else { return rule.severity }
    return min(rule.severity, .warning)
  }

  private func isAtLeast(_ required: DottedVersion) -> Bool {
    guard let version else { return false }
    return version >= required
  }
}

extension Compatibility {
  /// A behaviour that depends on the fleet's version. A whole rule that becomes an error has `Rule.since` instead.
  public enum Change: CaseIterable, Sendable {
    case acceptedMergeRules
    case fewerStartAttempts
    case stricterLintRules
    case strictArming
    case existingBootRoot
    case voterProtection
    case isoWipeConfirmation
    case unrecognisedDiskProtection
    case fastHealthFailure
    case needrestartExclusions
    case secretPathsInText
    case strictShippedFiles
    case stableBuildInputs
    case separateBuildOutputs
    case datedImageFiles
    case heldVoterProtection
    case interpretersFromPath
    case packagesFromNode
    case directoryLinks
    case selectedNixModules
    case lintedDropIns
    case strictLibrarySearch
    case unrestrictedContainerHost
    case dataOfOptionalDependencies
    case passwordsInAllURLs
    case onlyUsedFlakeModules
    case lintedShippedUnits
    case firmwareAgainstSafeMode
    case pathOfExistingUnits
    case savedClusterMembers
    case majorityBeforeBackup
    case homeInState
    case executableState
    case stateOnLateMounts
    case restrictedSSHOnNixOS
    case misplacedStartLimits
    case stricterValueChecks
  }

  /// A row of the table that `imagegen explain fleet.imagegen` prints.
  public struct Entry: Sendable {
    /// The first version with the new behaviour.
    public let version: DottedVersion
    public let situation: String
    public let before: String
    public let after: String

    public init(since version: String, situation: String, before: String, after: String) {
      self.version = DottedVersion(version)
      self.situation = situation
      self.before = before
      self.after = after
    }
  }
}

extension Compatibility.Change {
  /// The version that introduced the change, and its description for users.
  public var entry: Compatibility.Entry {
    switch self {
    case .acceptedMergeRules:
      .init(
        since: "0.1.0",
        situation: "An override or a reference that early versions read differently",
        before: "warning PR105",
        after: "accepted")
    case .fewerStartAttempts:
      .init(
        since: "0.3.0",
        situation: "The default of `start.attempts`, except for members of a cluster",
        before: "6",
        after: "2")
    case .stricterLintRules:
      .init(
        since: "0.3.0",
        situation: "A mistake in a unit or another systemd file that the same lint rule missed in 0.2.0",
        before: "warning",
        after: "error")
    case .strictArming:
      .init(
        since: "0.4.0",
        situation: "`boot arm` allows a wipe",
        before: """
          a script needs no `--yes`; the pending installation never expires, and after `--expires` the machine asks at \
          its console
          """,
        after: """
          a script needs `--yes`; the server cancels an installation that has not begun after a day, or after \
          `--expires`
          """)
    case .existingBootRoot:
      .init(
        since: "0.4.0",
        situation: "`boot arm --to` names a directory that is not a PXE directory yet",
        before: "warns, and creates it",
        after: "refuses")
    case .voterProtection:
      .init(
        since: "0.4.0",
        situation: "An installed voter is armed beside another, in a fleet without `formed: true`",
        before: "warns",
        after: "needs `--interrupt`")
    case .isoWipeConfirmation:
      .init(
        since: "0.4.0",
        situation: "A script writes an ISO image that wipes disks",
        before: "warns without `--yes`",
        after: "needs `--yes`")
    case .unrecognisedDiskProtection:
      .init(
        since: "0.4.0",
        situation: "An additional disk without `keep` has data but no known signature",
        before: "counts as blank, and is formatted",
        after: "stops the installation")
    case .fastHealthFailure:
      .init(
        since: "0.4.0",
        situation: "A new release answers its health check with status 500, and has no `start.timeout`",
        before: "rollback after the default timeout",
        after: "rollback after ten seconds, except for members of a cluster")
    case .needrestartExclusions:
      .init(
        since: "0.4.0",
        situation: """
          needrestart finds an updated library in one of your programs, containers or scheduled tasks
          """,
        before: "may restart it, unless a cluster needs it",
        after: "leaves it running")
    case .secretPathsInText:
      .init(
        since: "0.4.0",
        situation: "A text file gets a secret's path where it seems to need the value (PR102)",
        before: "warning",
        after: "error")
    case .strictShippedFiles:
      .init(
        since: "0.4.0",
        situation: """
          A `.env` file or private key in an image's context, a Git LFS pointer in a context or build \
          output, or a copy of a stored secret in a source or context
          """,
        before: "warning",
        after: "error")
    case .stableBuildInputs:
      .init(
        since: "0.4.0",
        situation: "A tracked file changes while a build step runs",
        before: "warning",
        after: "error")
    case .separateBuildOutputs:
      .init(
        since: "0.4.0",
        situation: "A build step's output overlaps a directory of imagegen without endangering its files",
        before: "warning",
        after: "error")
    case .datedImageFiles:
      .init(
        since: "0.4.0",
        situation: "The date of the files in a container image that imagegen builds",
        before: "1970",
        after: "the time when their layer was first built")
    case .heldVoterProtection:
      .init(
        since: "0.5.0",
        situation: "An installed voter is armed while another is held in the boot image",
        before: "warns",
        after: "needs `--interrupt`")
    case .interpretersFromPath:
      .init(
        since: "0.5.0",
        situation: "A program on NixOS has a script for bash, node, perl, python3 or ruby",
        before: "runs with the default interpreter of nixpkgs",
        after: "runs with the first one in its service's `PATH`, where the default comes last")
    case .packagesFromNode:
      .init(
        since: "0.5.0",
        situation: "A program on NixOS comes from nixpkgs, or from your own files",
        before: "ignores the node's overlays and `nixpkgs.config`",
        after: "uses the node's own `pkgs`")
    case .directoryLinks:
      .init(
        since: "0.5.0",
        situation: "A program on NixOS has a directory in which the profile writes nothing",
        before: "a link for each file",
        after: "one link to a read-only directory, unless the node has other files there")
    case .selectedNixModules:
      .init(
        since: "0.5.0",
        situation: "The modules of imagegen that a NixOS node imports",
        before: "all of them",
        after: "those that it uses")
    case .lintedDropIns:
      .init(
        since: "0.5.0",
        situation: "A service with `existing-unit` adds a line that systemd rejects, or an ordering cycle",
        before: "warning",
        after: "error")
    case .strictLibrarySearch:
      .init(
        since: "0.5.0",
        situation: "A missing library or an unsafe search path that the installer of 0.4.0 did not notice",
        before: "the node warns",
        after: "the node refuses the release")
    case .unrestrictedContainerHost:
      .init(
        since: "0.5.0",
        situation: "A service has the sandbox preset `container-host`",
        before: "its containers inherit restrictions, and end when it restarts",
        after: "its containers are not restricted, and keep running")
    case .dataOfOptionalDependencies:
      .init(
        since: "0.5.0",
        situation: "Other services name an `existing-unit` without directories only in `wants` or `after`",
        before: "backups and moves assume that it has no data",
        after: "they assume that it has data, unless it says `has-data: false`")
    case .passwordsInAllURLs:
      .init(
        since: "0.5.0",
        situation: "A text has several URLs, and a password in one after the first (FL041, FL042)",
        before: "warning",
        after: "error")
    case .onlyUsedFlakeModules:
      .init(
        since: "0.6.0",
        situation: "The files in a generated flake's `modules` directory",
        before: "all of imagegen's",
        after: "those that its nodes use")
    case .lintedShippedUnits:
      .init(
        since: "0.6.0",
        situation: "A unit or drop-in in a service's `files` has a mistake that `lint` reports as an error",
        before: "warning",
        after: "error")
    case .firmwareAgainstSafeMode:
      .init(
        since: "0.6.0",
        situation: "A profile names the driver `ice`, and its boot image lacks that firmware (NB041)",
        before: "warning",
        after: "error")
    case .pathOfExistingUnits:
      .init(
        since: "0.6.0",
        situation: "The `PATH` of a task whose service has an `existing-unit` on NixOS",
        before: "only the system's programs",
        after: "the unit's `path`, then the system's programs")
    case .savedClusterMembers:
      .init(
        since: "0.6.0",
        situation: "The directories of a formed cluster's member that the built-in backup does not stop",
        before: "are not saved, with a warning",
        after: "are in `{node: data-directories}`")
    case .majorityBeforeBackup:
      .init(
        since: "0.6.0",
        situation: "A backup would stop a voter that its group cannot spare",
        before: "it saves the other data and succeeds, with a warning",
        after: "it saves the other data and fails")
    case .homeInState:
      .init(
        since: "0.6.0",
        situation:
          "The `HOME` of a generated service with `state`, unless it runs as root or its account has a home",
        before: "`/`, or not set",
        after: "its first state directory")
    case .executableState:
      .init(
        since: "0.6.0",
        situation: "A file in the `state` of a service without `user`, on systemd 257 or later",
        before: "cannot be executed",
        after: "can be executed, except in `network-daemon`")
    case .stateOnLateMounts:
      .init(
        since: "0.6.0",
        situation: "The mount of a service's `state` returns, and the service has no `writes`",
        before: "the service stays stopped",
        after: "the service starts")
    case .restrictedSSHOnNixOS:
      .init(
        since: "0.6.0",
        situation: "A service for `sshd.service` on NixOS restricts its port with `from` or `network`",
        before: "the port stays open to everyone, with a warning",
        after: "the firewall restricts it")
    case .misplacedStartLimits:
      .init(
        since: "0.6.0",
        situation: "A unit has a start limit in a section other than [Unit] or [Service] (SY003)",
        before: "warning",
        after: "error")
    case .stricterValueChecks:
      .init(
        since: "0.6.0",
        situation:
          "systemd ignores a percentage, an address, an ACL, an interface name or a stray quote that 0.5.0 accepted",
        before: "warning",
        after: "error")
    }
  }
}
