internal import Bundles
public import Diagnostics
internal import Encodings

/// The commands that messages about a fleet offer. They keep the operator's decisions, so they work when pasted.
public struct NextCommands: Sendable {
  /// An option, without its hyphens, and one of its values.
  public typealias Decision = (option: String, value: String)

  private let fleet: String
  private let verb: String
  private let words: [String]
  private var decisions: [Decision]
  /// Whether a commit gives the sequence, and not fleet.yaml.
  var isReleaseFromGit = false

  /// - Parameters:
  ///   - verb: The one that runs now.
  ///   - words: What it was asked for.
  ///   - decisions: Options that every rollout of this fleet needs again, such as waived rules.
  public init(fleet: String, verb: String, words: [String], decisions: [Decision] = []) {
    (self.fleet, self.verb, self.words, self.decisions) = (fleet, verb, words, decisions)
  }

  /// The command that runs now.
  public var again: String { again(words) }

  /// The same for profiles that have been edited. `--resume` would send the former release, and perhaps to fewer nodes, so
  /// its agreement does not carry over.
  var afterEdit: String {
    again(words.contains("--resume") ? words.filter { $0 != "--resume" && $0 != "--yes" } : words)
  }

  /// The same with this choice in place of any other.
  func choosing(_ choice: DataChoice) -> String {
    let options: [String] = DataChoice.allCases.map { "--" + $0.rawValue }
    // `--set-aside` and its value work only with `--restore`.
    let kept = zip([""] + words, words).filter { choice == .restore || ![$0, $1].contains("--set-aside") }
      .map(\.1)
    return again(kept.filter { !options.contains($0) } + ["--" + choice.rawValue])
  }

  /// The same without a decision, such as `without`.
  ///
  /// - Parameter values: Those of its values that go; `nil` for all.
  func dropping(_ option: String, _ values: [String]? = nil) -> NextCommands {
    var next = self
    next.decisions.removeAll { $0.option == option && values?.contains($0.value) != false }
    return next
  }

  /// The same without the `--without` of these nodes.
  func including(_ nodes: [String]) -> NextCommands {
    dropping("without", nodes.flatMap { [$0, "\(fleet)/\($0)"] })
  }

  /// How an operator makes a new release of edited profiles.
  var renumbering: String { isReleaseFromGit ? "commit that" : "increase release.sequence" }

  /// How an operator gets an earlier release back that the nodes no longer keep.
  var redeployment: String {
    isReleaseFromGit
      ? "check out the earlier commit, and run `\(command(.deploy, "--allow-downgrade"))`"
      : "restore the earlier profiles, increase release.sequence, and run `\(command(.deploy))`"
  }

  /// How an old commit is deployed with the secrets of today.
  func withTodaysStore(_ path: String) -> String {
    "the old commit has brought back an old store: take today's with `git restore --source=origin/HEAD --staged --worktree -- "
      + "\(shellWord(path))`, or name your branch as the source; then run `\(again)`"
  }

  /// A verb for the whole fleet.
  public func command(_ verb: OfferedCommand.Verb, _ options: String...) -> String {
    line(verb, [fleet] + options, [.deploy, .rollback].contains(verb) ? decisions : [])
  }

  func remove(_ node: String) -> String { line(.remove, ["\(fleet)/\(node)"]) }

  func eject(_ node: String) -> String { line(.eject, ["\(fleet)/\(node)"]) }

  func restart(_ service: String, on node: String? = nil) -> String {
    line(.restart, [service, node.map { "\(fleet)/\($0)" } ?? fleet], decisions)
  }

  func restore(_ secret: String) -> String { line(.secretsRestore, ["\(fleet)/\(secret)"], decisions) }

  func recover(_ secret: String) -> String { line(.secretsRecover, ["\(fleet)/\(secret)"], absences) }

  func rename(_ secret: String, to name: String) -> String {
    line(.secretsRename, ["\(fleet)/\(secret)", name])
  }

  /// Replaces the keys that former operators know.
  public var rekey: String { line(.secretsRekey, [fleet]) }

  /// Has the nodes trust a new store.
  public var adoptNodes: String { line(.secretsAdopt, [fleet], absences) }

  /// The only decisions that a command without steps reads.
  private var absences: [Decision] { decisions.filter { $0.option == "without" } }

  /// Runs a shell command on a node.
  func run(_ command: String, on node: String) -> String { line(.run, ["\(fleet)/\(node)", "-c", command]) }

  func run(task: String, on node: String) -> String { line(.run, ["\(fleet)/\(node)", task]) }

  /// Unlike journalctl(1), it blanks secrets.
  func logs(of unit: String, on node: String) -> String { line(.logs, [unit, "\(fleet)/\(node)"]) }

  /// With a placeholder for the new disk.
  func replaceDisk(on node: String) -> String { line(.diskReplace, ["\(fleet)/\(node)", "DISK"]) }

  private func again(_ words: [String]) -> String {
    var words: [String] = words
    words.insert(contentsOf: typed(decisions), at: words.firstIndex(of: "--") ?? words.endIndex)
    return OfferedCommand(typed: verb, words.map(shellWord)).description
  }

  private func line(_ verb: OfferedCommand.Verb, _ words: [String], _ decisions: [Decision] = []) -> String {
    OfferedCommand(verb, (words + typed(decisions)).map(shellWord)).description
  }

  private func typed(_ decisions: [Decision]) -> [String] {
    decisions.flatMap { ["--" + $0.option, $0.value] }
  }
}
