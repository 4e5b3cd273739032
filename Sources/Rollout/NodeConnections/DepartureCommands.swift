public import Bundles
internal import Encodings
internal import Host

/// What takes imagegen off a host without NixOS.
extension NodeShell {
  /// Asks what that would do, and changes nothing. Without a plan, the outcome says why.
  ///
  /// - Parameter installer: A program to ask in place of the node's, unless it is empty.
  public func plan(_ kind: DeparturePlan.Kind, asking installer: [UInt8], on host: RemoteHost)
    async throws(ConnectionFailure) -> (plan: DeparturePlan?, outcome: Outcome)
  {
    let result = try await step(
      Resource.borrowInstaller + "installer \"$1\" --dry-run --json\n",
      ["\(installer.count)", kind.rawValue],
      input: installer, on: host, seconds: 300)
    let answer = try? JSONReader.parse(Array(result.output.split(separator: 10).last ?? []))
    return (answer.flatMap(DeparturePlan.init), Outcome(result))
  }

  /// Does it, in one command: the account may not be able to give another.
  public func depart(_ kind: DeparturePlan.Kind, run: String, seconds: Int, on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await command(
      Resource.leaveHost, [host.user, BundleCopy.directory, kind.rawValue, "--run", run], on: host,
      seconds: seconds)
  }
}
