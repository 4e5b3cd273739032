internal import Bundles
public import Digests
internal import Host

/// The steps of a rollout on a node that is updated with bundles.
extension NodeShell {
  /// A bundle of at most so many bytes travels with the scripts, and a copy that was cut off begins anew.
  private static let smallBundle: Int = 256 << 10

  /// Brings a release to the node, and has it install the packages, check it and write it; nothing that runs changes.
  ///
  /// - Parameter secrets: A tar archive with the secrets at their paths. It goes through standard input into memory.
  public func stage(_ copy: BundleCopy, secrets: [UInt8], options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    let staging: NodeCommand = NodeCommand(
      script: Resource.stageBundle,
      arguments: [copy.cached, copy.digest, "\(ExitCode.waived.rawValue)"] + options,
      input: secrets, seconds: 4200)
    let copied: Outcome
    if copy.size > Self.smallBundle {
      copied = try await bring(copy, to: host)
    } else {
      let bytes: [UInt8]
      do throws(HostError) { bytes = try copy.bytes() } catch { throw .local(error) }
      let copying: [NodeCommand] = [
        NodeCommand(script: Resource.prepareCopy, arguments: [copy.cached, "\(copy.size)"]),
        NodeCommand(
          script:
            "dd of=\(copy.cached) bs=64K count=\(bytes.count) iflag=count_bytes,fullblock conv=notrunc status=none",
          input: bytes, seconds: 300),
      ]
      guard host.needsSudo else { return try await run(copying + [staging], on: host).outcome }
      copied = try await run(copying, on: host, asRoot: false).outcome
    }
    return copied.isDone ? try await run(staging, on: host) : copied
  }

  /// Copies a bundle to the node, and continues a copy that was cut off.
  private func bring(_ copy: BundleCopy, to host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    let result = try await step(Resource.prepareCopy, [copy.cached, "\(copy.size)"], on: host, asRoot: false)
    let have =
      String(decoding: result.output, as: UTF8.self).split(separator: "\n").last.flatMap { Int($0) }.map {
        max(0, $0)
      } ?? 0
    guard result.status == 0, have < copy.size else { return Outcome(result) }
    // Not sftp, which may be turned off, and fails if the login shell prints anything. At an offset: an earlier copy may still
    // be writing.
    let script = "dd of=\(copy.cached) bs=64K seek=\(have) oflag=seek_bytes conv=notrunc status=none"
    let call = ScriptCall(
      script: script, seconds: 3600, asRoot: false, source: .file(copy.path, copy.ranges(after: have)))
    return Outcome(try await perform(call, on: host))
  }

  /// Those of these lists and files that no release of the node has; `nil` if it cannot tell.
  public func missing(among digests: [SHA256Digest], on host: RemoteHost) async throws(ConnectionFailure)
    -> [SHA256Digest]?
  {
    guard !digests.isEmpty else { return [] }
    let input: [UInt8] = digests.flatMap { Array($0.description.utf8) + [10] }
    let result: HostProgram.Result = try await step(
      "exec imagegen-install missing\n", input: input, on: host, seconds: 300)
    return result.status == 0 ? try? TreeList.parts(in: result.output) : nil
  }

  /// Runs a command, and then finds the name of the active release on a node with bundles, as its link says.
  public func activeRelease(after command: NodeCommand, on host: RemoteHost) async throws(ConnectionFailure)
    -> (Outcome, String?)
  {
    let link: NodeCommand = NodeCommand(script: "readlink /etc/imagegen/current", isOptional: true)
    let ending: NodeCommand.Ending = try await run([command, link], on: host)
    return (
      ending.outcome,
      ending.output.split(separator: 47).last.map { String(decoding: $0.dropLast(), as: UTF8.self) }
    )
  }
}

extension NodeCommand {
  /// Begins to install the release that was staged, as a unit of the node.
  public static func begin(installing digest: String, options: [String], on host: RemoteHost) -> NodeCommand {
    begin(
      Resource.installBundle + noteSuccess, [host.user, "\(BundleCopy.directory)/\(digest)"] + options,
      secrets: [])
  }

  /// Begins another verb of the installer as a unit of the node.
  public static func begin(installer words: [String], secrets: [UInt8] = []) -> NodeCommand {
    begin("imagegen-install \"$@\"\n" + noteSuccess, words, secrets: secrets)
  }

  /// Begins a switch that keeps the active release, and starts the services that an earlier run has left stopped.
  ///
  /// The installer reports such a recovery with its own status, which is a success when no other release is wanted.
  public static func beginRecovery() -> NodeCommand {
    let script = """
      imagegen-install "$@"
      status=$?
      [ $status = \(ExitCode.recoveredOld.rawValue) ] || (exit $status)

      """
    return begin(script + noteSuccess, ["recover"], secrets: [])
  }

  /// Follows the last command of a switch.
  private static var noteSuccess: String {
    let successes: String = ([.done] + NodeShell.Outcome.switched).map { "\($0.rawValue)" }.joined(
      separator: " | ")
    return """
      status=$?
      case $status in \(successes)) echo "exited $status" >>\(switchProcess) ;; esac
      exit $status

      """
  }
}
