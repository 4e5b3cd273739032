internal import ChangeReview
internal import CommandLineKit
internal import Diagnostics

/// `imagegen review`: what the change between two commits does.
enum ReviewCommand {
  static let spec = CommandSpec(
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
      OptionSpec(
        "fail-on", .many("LIMIT"),
        help:
          "exit with 1 for a new error or warning, a hidden finding, a change in a secret store, or a class of diff; one of "
          + ReviewLimit.words.joined(separator: ", "))
    ],
    examples: [
      .init("imagegen review origin/main", "show what this branch and the working tree change"),
      .init("imagegen review origin/main HEAD --format markdown", "write a comment for a merge request"),
      .init("imagegen review origin/main --fail-on error --fail-on wipe", "fail on new errors and on wipes"),
    ])

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    let limits = try arguments.values("fail-on").map { word throws(CommandFailure) in try ReviewLimit(word) }
    let given = { (option: String) in arguments.flag(option) ? arguments.value(option) : nil }
    var request = ReviewRequest(base: arguments.operands[0], head: arguments.operands.dropFirst().first)
    (request.profiles, request.secrets, request.out) = (given("profiles"), given("secrets"), given("out"))
    request.jobs = session.jobs
    let review = try await request.answer()
    try Console.print(review.written(as: given("format").flatMap(Review.Format.init) ?? .text))
    for line in review.talk { session.tell(line) }
    return limits.contains(where: review.reaches) ? .findings : .done
  }
}
