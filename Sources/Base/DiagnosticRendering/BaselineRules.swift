public import Diagnostics

/// What is told of baselines themselves.
public enum BaselineRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [unused, malformed]

  static let unused = Rule(
    "SY092", "unused-baseline-entry", .note,
    finds: "A baseline entry whose finding no longer occurs.",
    why: "The entry would hide the same mistake if someone makes it again.",
    example: "{\"file\": \"units/a.service\", \"code\": \"SY001\", \"fingerprint\": \"…\"}  # fixed since",
    instead: "imagegen lint --baseline FILE --write-baseline units")
  static let malformed = Rule(
    "SY093", "malformed-baseline",
    finds: "A baseline that is not JSON or has an unsupported format.",
    why: "`imagegen lint` cannot tell known findings from new ones, so it stops.",
    example: "{\"version\": 1, \"findings\": [{\"file\": \"units/a.service\"}]}",
    instead: "{\"version\": 1, \"findings\": []}")
}
