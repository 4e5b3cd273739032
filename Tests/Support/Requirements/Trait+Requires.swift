internal import Host
public import Testing

extension Trait where Self == ConditionTrait {
  /// Skips a test or suite if this machine lacks a requirement, and says which. If `CI` is set, the test fails instead.
  public static func requires(
    _ requirements: Requirement..., sourceLocation: SourceLocation = #_sourceLocation
  ) -> Self {
    let requirement = Requirement(allOf: requirements)
    return .enabled(requirement.failureReason.map(Comment.init(rawValue:)), sourceLocation: sourceLocation) {
      try requirement.evaluate(allowingSkip: HostEnvironment.value("CI") == nil)
    }
  }
}
