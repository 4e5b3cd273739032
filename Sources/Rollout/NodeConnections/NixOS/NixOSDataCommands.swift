internal import Host

/// What a NixOS node has of the data that its restore tasks bring back. A name is a directory, or the unit of a database.
public struct RestorableDataState: Hashable, Sendable {
  /// The data that the node lacks.
  public let missing: [String]
  /// The directories of a newly installed node that have files, although no restore has put them there.
  public let occupied: [String]
  /// All data whose restore was ordered and has not succeeded, even if it was not asked for.
  public let unfinished: [String]

  init(_ answer: AnswerLines) {
    missing = answer.lists["missing"] ?? []
    occupied = answer.lists["occupied"] ?? []
    unfinished = answer.lists["restoring"] ?? []
  }
}

/// The account that gets the files of a restored directory.
public struct DirectoryOwner: Sendable {
  let directory: String
  let user: String?
  let unit: String?

  /// - Parameter unit: The unit from which the node takes the group, and the user if none is given.
  public init(directory: String, user: String?, unit: String?) {
    self.directory = directory
    self.user = user
    self.unit = unit
  }
}

/// The steps of a restore and of a migration on a NixOS node.
extension NodeShell {
  private static let restoreStepTimeout: Int = 4200

  /// Asks a node which of this data it has. The state is `nil` if the node cannot tell.
  public func fetchDataState(of names: [String], onNixOS host: RemoteHost) async throws(ConnectionFailure)
    -> (state: RestorableDataState?, outcome: Outcome)
  {
    let result = try await step(Self.nixosScript(), ["describe_data"] + names, on: host, seconds: 300)
    return (result.status == 0 ? RestorableDataState(AnswerLines(result.output)) : nil, Outcome(result))
  }

  /// Stops the units and makes room for a restore of this data. Returns the data that still waits for one.
  public func beginRestore(of names: [String], stopping units: [String], onNixOS host: RemoteHost)
    async throws(ConnectionFailure) -> (waiting: [String], outcome: Outcome)
  {
    let arguments = ["begin_restore"] + units.flatMap { ["--stop", $0] } + names
    let result = try await step(Self.nixosScript(), arguments, on: host, seconds: Self.restoreStepTimeout)
    return (names.filter(result.output.textLines.contains), Outcome(result))
  }

  /// Gives the restored directories to their owners, and records that the node has this data.
  public func finishRestore(of names: [String], owners: [DirectoryOwner], onNixOS host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    let ownerArguments = owners.flatMap { ["--owner", $0.directory, $0.user ?? "", $0.unit ?? ""] }
    return try await run(
      .nixos(["finish_restore"] + ownerArguments + names, seconds: Self.restoreStepTimeout), on: host)
  }

  /// Stores the next secrets in the node's memory, where only the tasks before its switch see them.
  ///
  /// - Parameter archive: A tar archive with the files at their paths.
  public func stageSecrets(_ archive: [UInt8], onNixOS host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(Self.nixosScript(), ["stage_secrets"], input: archive, on: host)
  }
}
