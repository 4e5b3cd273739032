internal import CommandLineKit
internal import Diagnostics

/// What a command does to running nodes. Most jobs were once options of `deploy`, and that spelling still works.
enum RolloutJob: CaseIterable {
  // Of two jobs on one command line, the earlier one refuses the later.
  case install, leaveClusters, remove, eject, adoptNodes, recoverSecrets, upgrade, restart, rollback,
    restoreSecrets, resume,
    sendSecrets, release

  /// The command that does it.
  var verb: String {
    switch self {
    case .install: "install"
    case .remove: "remove"
    case .eject: "eject"
    case .adoptNodes: "secrets adopt"
    case .recoverSecrets: "secrets recover"
    case .upgrade: "upgrade"
    case .restart: "restart"
    case .rollback: "rollback"
    case .restoreSecrets: "secrets restore"
    case .leaveClusters, .resume, .sendSecrets, .release: "deploy"
    }
  }

  /// The option of `deploy` that chooses it.
  var selector: String? {
    switch self {
    case .install: "install"
    case .leaveClusters: "remove"
    case .adoptNodes: "start-anew"
    case .recoverSecrets: "recover-secret"
    case .upgrade: "upgrade"
    case .restart: "restart"
    case .rollback: "rollback"
    case .restoreSecrets: "restore-secret"
    case .resume: "resume"
    case .sendSecrets: "secrets-only"
    case .remove, .eject, .release: nil
    }
  }

  /// The options that it reads, besides those that choose nodes.
  var options: [String] {
    switch self {
    case .install: Self.consent + ["wipe", "kexec", "mirror", "allow-key"]
    case .leaveClusters: Self.consent
    case .remove: Self.consent + ["discard-secret"]
    case .eject: Self.consent + ["interrupt"]
    case .adoptNodes, .recoverSecrets: Self.consent + ["without"]
    case .upgrade, .restart: Self.consent + Self.steps + ["offline"]
    case .rollback: Self.consent + Self.steps + ["replace-key"]
    case .restoreSecrets: Self.consent + Self.steps + ["replace-key"]
    case .resume:
      Self.consent + Self.steps + [
        "replace-key", "allow-downgrade", "overwrite-kept", "restore", "start-empty", "set-aside",
      ]
    case .sendSecrets: Self.consent + Self.steps + ["replace-key", "offline"]
    case .release:
      Self.consent + Self.steps + [
        "replace-key", "allow-downgrade", "offline", "variation", "overwrite-kept", "rebuild", "restore",
        "start-empty", "set-aside", "signatures",
      ]
    }
  }

  /// Options that `deploy` has always accepted with this job, although they have no effect on it.
  var toleratedOptions: [String] {
    switch self {
    case .adoptNodes, .recoverSecrets:
      Self.steps.filter { !["canary", "without"].contains($0) } + ["allow-downgrade"]
    case .restoreSecrets: ["allow-downgrade", "secrets-only"]
    case .install, .leaveClusters, .remove, .eject, .upgrade, .restart, .rollback, .resume, .sendSecrets,
      .release:
      []
    }
  }

  /// Whether it can be done to the nodes of several fleets.
  var takesAllNodes: Bool { ![.install, .leaveClusters, .remove, .eject, .adoptNodes].contains(self) }

  /// Whether it changes nodes step by step, and the hook gets its result.
  var isRollout: Bool { options.contains("at-once") }

  /// Whether nodes get what the profiles say now.
  var usesProfiles: Bool { [.install, .restoreSecrets, .resume, .sendSecrets, .release].contains(self) }

  private static let consent: [String] = ["yes", "dry-run", "pin"]
  private static let steps: [String] = [
    "canary", "at-once", "without", "interrupt", "together", "skip", "allow-failed", "reboot",
    "confirm-within",
  ]

  init(_ arguments: ParsedArguments) {
    let isDeploy: Bool = arguments.verb == RolloutJob.release.verb
    self =
      Self.allCases.first { isDeploy ? $0.selector.map(arguments.flag) == true : $0.verb == arguments.verb }
      ?? .release
  }

  /// Refuses the options of `deploy` that belong to another job, and returns a note for each that is only tolerated.
  /// Other commands have no options but their job's.
  func notes(on arguments: ParsedArguments) throws(CommandFailure) -> [String] {
    guard arguments.verb == RolloutJob.release.verb else { return [] }
    // The former spelling of a rollback has always refused this one.
    let own: [String] = options.filter { self != .rollback || $0 != "replace-key" }
    let read: [String] = own + [selector, takesAllNodes ? "all" : nil].compactMap(\.self)
    return try ToolTable.deploy.options.map(\.long).filter { arguments.flag($0) && !read.contains($0) }.map {
      option throws(CommandFailure) in
      guard let selector else {
        throw .usage(
          "--\(option) is an option of install", help: "remove it, or see `imagegen install --help`")
      }
      guard toleratedOptions.contains(option) else {
        throw .usage("--\(option) cannot be combined with --\(selector)", help: "remove one of them")
      }
      return "--\(option) has no effect with --\(selector)"
    }
  }
}
