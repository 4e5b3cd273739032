internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import NetbootPublishing
internal import UnitInspection

/// `imagegen simulate --netboot` and `imagegen lint` of a boot server's root.
enum NetworkBoot {
  /// Every finding about the generation that serves.
  nonisolated(nonsending) static func lint(
    _ session: Session, root: String, request: LintRequest
  ) async throws(CommandFailure) -> ExitStatus {
    let check = try RootCheck(root)
    let report = await check.report(jobs: session.jobs)
    let answer = try request.answer(filtering: report, registry: check.registry)
    try session.write(answer.report, sources: answer.registry, failOn: answer.failOn)
    if let deeds = answer.deeds { session.tell(deeds) }
    return answer.isFailed ? .findings : .done
  }

  /// Plays one machine's boot and says what it fetches, and how long so many of them need for it.
  static func simulate(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    guard let root = arguments.value("from") else {
      throw .usage(
        "--netboot needs --from DIR, a PXE directory",
        help: "run `imagegen simulate --netboot --from DIR node01`")
    }
    let check = try RootCheck(root, option: "from")
    guard let name = arguments.operands.first else {
      throw .usage("simulate needs a node", help: "nodes: " + check.names.joined(separator: ", "))
    }
    var request = SimulatedBoot.Request(node: name)
    request.firmware = arguments.value("firmware")
    request.uuid = arguments.value("uuid") ?? ""
    request.serial = arguments.value("serial") ?? ""
    request.machines = try number(arguments.value("nodes"), "nodes", most: 1_000_000)
    request.megabitsPerSecond = try number(arguments.value("bandwidth"), "bandwidth", most: 1_000_000)
    let boot = try check.simulate(request)
    try Console.print(session.format == .json ? boot.json.pretty : Array(boot.text.utf8))
    return boot.isStuck ? .findings : .done
  }

  private static func number(_ text: String?, _ name: String, most: Int) throws(CommandFailure) -> Int {
    guard let text else { return 1 }
    guard let number = Int(text), (1...most).contains(number) else {
      throw .usage("--\(name) needs a number from 1 to \(most), not \(text)")
    }
    return number
  }
}
