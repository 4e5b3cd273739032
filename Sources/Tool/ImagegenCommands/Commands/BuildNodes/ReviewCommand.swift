internal import ChangeReview
internal import CommandLineKit
internal import Diagnostics

/// `imagegen review` shows what the change between two commits does.
struct ReviewCommand: Command {
  private enum Options {
    static let failOn: OptionSpec = .init(
      "fail-on", .many("LIMIT"),
      help:
        "exit with 1 for a new error or warning, a hidden finding, a change in a secret store, or a class of diff; one of "
        + ReviewLimit.words.joined(separator: ", "))
  }

  static let spec: CommandSpec = .init(
    "review", summary: "show what a change in git does to units and fleets",
    discussion: """
      Compares HEAD, or the working tree, with the commit where it left BASE. Reports new errors and warnings, \
      findings that the change hides, units that no longer start, failures that reach further and weaker \
      sandboxes; for fleets also wipes, reboots, ports and restarts, and the operators and secrets \
      that change in an encrypted secret store. Prints nothing if there are none. Needs no \
      secrets, and runs nothing that the repository names.
      """,
    operands: [
      OperandSpec("BASE", .one, help: "the branch or commit that the change is to be merged into"),
      OperandSpec("HEAD", .optional, help: "the change's last commit; default: the working tree"),
    ],
    options: [
      Options.failOn
    ],
    examples: [
      .init("imagegen review origin/main", "show what this branch and the working tree change"),
      .init("imagegen review origin/main HEAD --format markdown", "write a comment for a merge request"),
      .init("imagegen review origin/main --fail-on error --fail-on wipe", "fail on new errors and on wipes"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = [.jobs, .format, .quiet]
  static let formats: [String] = ["markdown"]

  private var request: ReviewRequest
  private let format: Review.Format
  private let limits: [ReviewLimit]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    limits = try arguments.values(of: Options.failOn).map { try ReviewLimit($0) }
    format = arguments.value(of: .format).flatMap(Review.Format.init) ?? .text
    request = ReviewRequest(base: arguments.operands[0], head: arguments.operands.dropFirst().first)
    request.profiles = arguments.givenValue(of: .profiles)
    request.secrets = arguments.givenValue(of: .secrets)
    request.out = arguments.givenValue(of: .out)
    request.jobs = session.jobs
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let review = try await request.answer()
    try Console.print(review.written(as: format))
    for line in review.talk { session.tell(line) }
    return limits.contains(where: review.reaches) ? .findings : .done
  }
}
