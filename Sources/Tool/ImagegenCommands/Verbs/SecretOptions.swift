internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetModel

/// The options of `deploy` that replace secrets or bring them back.
struct SecretOptions {
  static let options = [
    OptionSpec(
      "replace-key", .many("NAME"), help: "allow this key32 to change, although data may be encrypted with it"
    ),
    OptionSpec(
      "restore-secret", .many("NAME"),
      help:
        "keep the releases, and bring back the replaced value of this secret, on the nodes and in the store"),
    OptionSpec(
      "recover-secret", .many("NAME"),
      help: "only copy the value that the nodes run of this secret into the store"),
    OptionSpec(
      "start-anew",
      help: "after the loss of the store: copy the nodes' secrets into the new one, and have them trust it"),
  ]

  private static let otherGoals = ["offline", "rollback", "remove"]
  private static let ofRollouts = ["resume", "secrets-only", "canary", "replace-key", "restore-secret"]
  /// Options, and those that have no effect beside them.
  static let conflicts = [
    ("replace-key", otherGoals), ("restore-secret", otherGoals + ["resume"]),
    ("recover-secret", otherGoals + ofRollouts),
    ("start-anew", otherGoals + ofRollouts + ["recover-secret", "all"]),
  ]

  let arguments: ParsedArguments

  /// Whether secrets go from the nodes to the store, in place of a rollout.
  var recovers: Bool { arguments.flag("start-anew") || arguments.flag("recover-secret") }

  var isAboutSecrets: Bool { arguments.flag("secrets-only") || !words.isEmpty }

  /// What to type for the same plan.
  var words: [String] {
    arguments.words(of: "replace-key", "restore-secret", "recover-secret")
      + (arguments.flag("start-anew") ? ["--start-anew"] : [])
  }

  func choices(for fleet: Fleet) throws(CommandFailure) -> SecretChoices {
    var choices = SecretChoices()
    choices.replacedKeys = try names("replace-key", in: fleet)
    choices.restored = try names("restore-secret", in: fleet)
    choices.recovered = try names("recover-secret", in: fleet)
    choices.startsAnew = arguments.flag("start-anew")
    return choices
  }

  private func names(_ option: String, in fleet: Fleet) throws(CommandFailure) -> Set<Name> {
    var names = Set<Name>()
    for word in arguments.values(option) {
      guard let name = Name(String(word.trimmingPrefix("\(fleet.name.value)/"))), fleet.secrets[name] != nil
      else {
        let nearest = Suggestion.nearest(to: word, in: fleet.secrets.keys.map(\.description).sorted())
        throw CommandFailure(
          status: .findings, message: "\(fleet.name.value) has no secret \(word)",
          help: nearest.map { "did you mean \($0)?" }
            ?? "give --\(option) a name that fleet.yaml has under `secrets`")
      }
      names.insert(name)
    }
    return names
  }
}
