import Diagnostics
internal import FleetModel

/// `.imagegen.yaml`: settings of a project that are not a fleet's.
enum ProjectSchema {
  static let document = ObjectSchema(
    "a project's settings",
    [
      Field(
        "lint", .object(lint), required: true,
        "Settings for `imagegen lint`. What they accept is silent in other commands too.",
        example: "{ignore: [SE001], fail-on: warning}")
    ])

  static let lint = ObjectSchema(
    "the linter's settings",
    [
      Field(
        "select", .list(.scalar(rule), minimum: 1), "Rules or rule families to run.",
        default: .described("all"), example: "[GR, SY]"),
      Field(
        "ignore", .list(.scalar(rule), minimum: 0), "Rules or rule families to skip.", example: "[GR024]"),
      Field(
        "ignore-in", .map(key: pattern, value: .list(.scalar(ruleOrAll), minimum: 1)),
        "Rules to skip in matching files, or `all`. Patterns are relative to this file's directory.",
        example: "{vendor/**/*.service: [SY]}"),
      Field(
        "fail-on", .scalar(Grammar.choice(FailureLevel.self)),
        "Severity from which lint exits with 1. `cycle` means errors and ordering cycles. `--fail-on` overrides it.",
        default: .described("`error`"), example: "warning"),
      Field(
        "severity", .map(key: code, value: .scalar(Grammar.choice(LintConfiguration.Weight.self))),
        "Another severity for a rule, or `off`.", example: "{GR024: error, LC001: off}"),
      Field(
        "placeholders", .list(.scalar(placeholder), minimum: 1),
        "Texts that a build replaces. A value with one of them is not judged.",
        example: "[\":TARGET:\", \"$PKG_PATH\"]"),
      Field(
        "installed-as", .map(key: source, value: .scalar(installedName)),
        "Files that are installed under another name, as a unit or as a drop-in.",
        example: "{files/data.mount: srv-data.mount}"),
      Field(
        "severities", .scalar(Grammar.choice(LintConfiguration.Severities.self)),
        "With `former`, a line that systemd drops is a warning. Use `severity` instead.",
        default: .described("`current`"), example: "former"),
      Field(
        "systemd-version",
        .scalar(Grammar.integer(LintConfiguration.versions, "a version of systemd, 247 or later")),
        "systemd version that the units target.", default: .described("`252`"), example: "255"),
      Field(
        "baseline", .scalar(file), "File with known findings, written by --write-baseline.",
        example: "lint-baseline.json"),
    ])

  static let rule = ScalarType(
    "a rule or a family of rules such as GR024 or GR", pattern: "^[A-Z]{2}([0-9]{3})?$", isUnique: true
  ) { text in
    let bytes = Array(text.utf8)
    return (bytes.count == 2 || bytes.count == 5) && bytes.prefix(2).allSatisfy { (65...90).contains($0) }
      && bytes.dropFirst(2).allSatisfy { (48...57).contains($0) }
  }

  static let ruleOrAll: ScalarType = ScalarType(
    "a rule such as GR024, a family such as GR, or all", pattern: "^([A-Z]{2}([0-9]{3})?|all)$",
    isUnique: true
  ) { $0 == LintConfiguration.everyRule || rule.accepts($0) }

  static let code: ScalarType = ScalarType("a rule such as GR024", pattern: "^[A-Z]{2}[0-9]{3}$") {
    Code(parsing: $0) != nil
  }

  static let placeholder: ScalarType = ScalarType("a text of at least two characters") { $0.count > 1 }

  static let source: ScalarType = ScalarType("a file inside the directory of these settings") { path in
    !path.split(separator: "/", omittingEmptySubsequences: false).contains { $0.isEmpty || $0 == ".." }
  }

  static let installedName: ScalarType = ScalarType("a name such as web.service or web.service.d/limits.conf")
  {
    LintConfiguration.isInstalledName($0)
  }

  static let file = ScalarType(
    "a path inside the directory of these settings", pattern: "^[^/ ][^ ]*$"
  ) { Grammar.relativePath.accepts($0) }

  static let pattern = ScalarType("a relative path pattern such as vendor/**/*.service") {
    PathPattern($0) != nil
  }
}
