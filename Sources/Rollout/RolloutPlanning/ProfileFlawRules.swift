public import Diagnostics

/// What is said when running nodes are reached with profiles that have errors.
public enum ProfileFlawRules {
  public static let salvaged: Rule = Rule(
    "RO120", "profiles-have-errors", .warning,
    finds: "Errors in the profiles during `status`, `logs`, `history`, `ssh`, `run` or `rollback`.",
    why: """
      These commands build nothing, so they leave out the wrong entries and go on. They do not know what those say: a \
      service with an error runs none of its tasks, and a rollback changes one node at a time.
      """,
    example: "imagegen status shop  # while a service has the key helth",
    instead: "imagegen check shop   # and correct what it finds")

  public static let all: [Rule] = [salvaged]
}
