internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Pipeline
internal import Profiles

/// What a job is done to, whether its own command or an option of `deploy` names that.
struct JobOperands {
  let nodes: NodeOperands
  /// The services that restart, the secrets that come back, or the node that is removed.
  let subjects: [String]
  /// The version that a rollback leads to.
  private(set) var version: String?
  private let job: RolloutJob

  /// - Parameter isKnown: Whether a word names a node or a fleet.
  init(of job: RolloutJob, _ arguments: ParsedArguments, isKnown: (String) -> Bool) throws(CommandFailure) {
    self.job = job
    let words: [String] = arguments.operands
    guard arguments.verb != RolloutJob.release.verb else {
      subjects = job.selector.map(arguments.values) ?? []
      nodes = try NodeOperands(words, arguments, harmful: ["remove", "install"])
      return
    }
    switch job {
    case .remove, .leaveClusters:
      (subjects, nodes) = (words, try NodeOperands(words, arguments, takesFleets: false))
    case .restart:
      subjects = words[0].split(separator: ",", omittingEmptySubsequences: false).map(String.init)
      nodes = try NodeOperands(Array(words.dropFirst()), arguments, form: "\(words[0]) FLEET")
    case .restoreSecrets, .recoverSecrets:
      let fleets: Set<String> = Set(words.filter { $0.contains("/") }.map { String($0.prefix { $0 != "/" }) })
      guard fleets.count < 2 else {
        throw .usage("\(job.verb) takes the secrets of one fleet", help: "run it once for each fleet")
      }
      (subjects, nodes) = (words, try NodeOperands(fleet: fleets.first, arguments, form: "FLEET/" + words[0]))
    case .adoptNodes:
      (subjects, nodes) = ([], try NodeOperands(fleet: words[0], arguments, form: "FLEET"))
    case .rollback:
      version = try Self.version(among: words, isKnown: isKnown)
      guard version == nil || !arguments.flag("last") else {
        throw .usage("--last cannot be combined with a version", help: "remove one of them")
      }
      subjects = []
      nodes = try NodeOperands(
        Array(words.dropLast(version == nil ? 0 : 1)), arguments,
        form: "FLEET" + (version.map { " " + $0 } ?? ""))
    case .install, .eject, .upgrade, .resume, .sendSecrets, .release:
      (subjects, nodes) = ([], try NodeOperands(words, arguments))
    }
  }

  /// Loads the fleets of the nodes.
  func select(for session: Session) throws(CommandFailure) -> FleetSelection {
    do throws(CommandFailure) {
      return try nodes.select(
        in: session.profiles, places: session.places, reading: job == .rollback ? .salvaging : .strict)
    } catch {
      guard let words = reordered(session) else { throw error }
      throw CommandFailure(
        status: error.status, message: error.message,
        help: "change the order of the operands: `\(OfferedCommand(typed: job.verb, words))`")
    }
  }

  /// The operands in their right order, if the services follow the nodes, or the version precedes them.
  private func reordered(_ session: Session) -> [String]? {
    let words: [String] = session.arguments.operands
    guard session.arguments.verb == job.verb, words.count > 1, let last = words.last else { return nil }
    let parts = { (names: ArraySlice<String>) -> [FleetSelection.Part] in
      (try? FleetSelection(
        profiles: session.profiles, operands: Array(names), takesFleets: true, reading: .salvaging))?.parts
        ?? []
    }
    switch job {
    case .restart:
      let services: [String] = parts(words.dropLast()).flatMap(\.context.fleet.services.keys).map(
        \.description)
      return services.contains(String(last.prefix { $0 != "," })) ? [last] + words.dropLast() : nil
    case .rollback:
      let isVersion: Bool = words[0].contains(".") || Self.isHash(words[0])
      return isVersion && !parts(words.dropFirst()).isEmpty ? Array(words.dropFirst()) + [words[0]] : nil
    default: return nil
    }
  }

  /// What follows the job's verb, for the same again. It names the fleet, which `--yes` needs.
  func words(for part: FleetSelection.Part) -> [String] {
    let fleet: String = part.context.fleet.name.value.description
    let chosen: [String] = nodes.isImplied ? [fleet] : nodes.words
    let named: [String] = part.isByName ? part.nodes.flatMap { ["--node", "\($0)"] } : []
    let qualified: [String] = subjects.map { "\(fleet)/" + $0.trimmingPrefix("\(fleet)/") }
    return switch job {
    case .remove: qualified.suffix(1)
    case .leaveClusters: qualified.suffix(1).flatMap { [$0, "--remove", $0] }
    case .restart: [subjects.joined(separator: ",")] + chosen
    case .restoreSecrets, .recoverSecrets: qualified + named
    case .adoptNodes: [fleet] + named
    case .install, .eject, .upgrade, .rollback, .resume, .sendSecrets, .release:
      chosen + [version].compactMap(\.self)
    }
  }

  private static func version(among words: [String], isKnown: (String) -> Bool) throws(CommandFailure)
    -> String?
  {
    guard let last = words.last else { return nil }
    // Names of nodes and fleets have no dots.
    if last.contains(".") || isHash(last) && !isKnown(last) { return last }
    guard let name = last.split(separator: "/").last, Name(String(name)) == nil else { return nil }
    throw .usage(
      "`\(last)` is not a node, a version or a commit's hash",
      help: "run `\(imagegen: .history)` to see what the nodes can return to")
  }

  /// Whether a word has the form of a commit, or of the beginning of a store path's hash.
  private static func isHash(_ word: String) -> Bool {
    let suffix = ["-dirty", Release.changesSuffix].first(where: word.hasSuffix)
    let commit = word.dropLast(suffix?.count ?? 0)
    return commit.count >= 7 && commit.allSatisfy(\.isHexDigit)
      || word.count == 8 && word.allSatisfy { "0123456789abcdfghijklmnpqrsvwxyz".contains($0) }
  }
}
