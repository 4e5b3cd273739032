/// The result of a first-boot step. The raw value is the exit status.
enum StepOutcome: Int32 {
  case succeeded = 0
  /// The step failed, but a later attempt may succeed.
  case failed = 1
  /// The node was a member of the cluster already, and has a marker that says so.
  case alreadyMember = 2
}
