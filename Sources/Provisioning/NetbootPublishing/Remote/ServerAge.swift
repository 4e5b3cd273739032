internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootEmission

/// How the program on a boot server compares with this one. All of them speak protocol 1.
enum ServerAge: Sendable {
  /// It would misread a publication.
  case tooOld
  /// It serves every publication, but leaves a pending installation without an expiry as it is.
  case withoutExpiries
  case current

  /// Reads the members by which a server says what it can do.
  init(ofView json: JSONValue) {
    self =
      json["addsExpiries"] == .bool(true)
      ? .current : json["supportsSites"] == .bool(true) ? .withoutExpiries : .tooOld
  }
}

extension RootView {
  /// Refuses a boot server whose program cannot change this PXE directory as this program would.
  ///
  /// - Parameter name: The value of `--to`.
  func requireCapableServer(at name: String) throws(CommandFailure) {
    let lasting = plan.machines.filter { $0.order?.lacksExpiry == true }.map(\.identity)
    let problem: String
    switch server {
    case .tooOld: problem = "is too old for this command"
    case .withoutExpiries where !lasting.isEmpty:
      problem = "is too old to give the pending installation of \(lasting.abridged()) an expiry"
    case .withoutExpiries, .current: return
    }
    throw CommandFailure(
      status: .environment, message: "nothing was changed, as the imagegen that serves \(name) \(problem)",
      help: "upgrade it to \(ToolVersion.name) on that host, and run the command again; "
        + "`boot list` and `boot disarm` work until then")
  }
}
