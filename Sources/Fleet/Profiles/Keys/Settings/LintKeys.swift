internal import Diagnostics
internal import FleetModel

/// The keys of `lint` in `.imagegen.yaml`.
enum LintKeys {
  static let schema: ObjectSchema = .init(
    "the linter's settings",
    keys: [
      select, ignore, ignoreIn, failOn, severity, placeholders, installedAs, systemdVersion, hostPackages,
      baseline,
    ])

  static let select: ListKey<String> = .init(
    "select", of: rule, minimum: 1, summary: "Rules or rule families to run.", default: .described("all"),
    example: "[GR, SY]")

  static let ignore: ListKey<String> = .init(
    "ignore", of: rule, summary: "Rules or rule families to skip.", example: "[GR024]")

  static let ignoreIn: Field = .init(
    "ignore-in", type: .map(key: pattern, value: .list(.scalar(ruleOrAll), minimum: 1)),
    summary: "Rules to skip in matching files, or `all`. Patterns are relative to this file's directory.",
    example: "{vendor/**/*.service: [SY]}")

  static let failOn: Key<FailureLevel> = .init(
    "fail-on", type: Grammar.cases(),
    summary: """
      Severity from which lint exits with 1. `cycle` means errors and ordering cycles. `--fail-on` \
      overrides it.
      """,
    defaultDescription: "`cycle`", example: "warning")

  static let severity: Field = .init(
    "severity", type: .map(key: code, value: .scalar(weight)),
    summary: "Another severity for a rule, or `off`.", example: "{GR024: error, LC001: off}")

  static let placeholders: ListKey<String> = .init(
    "placeholders", of: placeholder, minimum: 1,
    summary: "Texts that a build replaces. A value with one of them is not judged.",
    example: "[\":TARGET:\", \"$PKG_PATH\"]")

  static let installedAs: Field = .init(
    "installed-as", type: .map(key: source, value: .scalar(installedName)),
    summary: "Files that are installed under another name, as a unit or as a drop-in.",
    example: "{files/data.mount: srv-data.mount}")

  static let systemdVersion: Key<Int> = .init(
    "systemd-version",
    type: Grammar.integer(LintConfiguration.versions, "a version of systemd, 247 or later"),
    summary: "systemd version that the units target.", defaultDescription: "`252`", example: "255")

  static let hostPackages: Field = .init(
    "host-packages", type: .map(key: package, value: .scalar(Grammar.boolean)),
    summary: """
      Whether the hosts have a Debian package, or a service of an unknown package. Cycles through one that they \
      lack are not reported.
      """,
    example: "{cloud-init: false, chrony: true}")

  static let baseline: Key<String> = .init(
    "baseline", type: file, summary: "File with known findings, written by --write-baseline.",
    example: "lint-baseline.json")

  /// The grammar of the values in `severity`.
  static let weight: ParsedGrammar<LintConfiguration.Weight> = Grammar.cases()

  private static let rule: ScalarType = .init(
    "a rule or a family of rules such as GR024 or GR", pattern: "^[A-Z]{2}([0-9]{3})?$", isUnique: true
  ) { text in
    let bytes = Array(text.utf8)
    return (bytes.count == 2 || bytes.count == 5) && bytes.prefix(2).allSatisfy { (65...90).contains($0) }
      && bytes.dropFirst(2).allSatisfy { (48...57).contains($0) }
  }

  private static let ruleOrAll: ScalarType = .init(
    "a rule such as GR024, a family such as GR, or all", pattern: "^([A-Z]{2}([0-9]{3})?|all)$",
    isUnique: true
  ) { $0 == LintConfiguration.everyRule || rule.accepts($0) }

  private static let code: ScalarType = .init("a rule such as GR024", pattern: "^[A-Z]{2}[0-9]{3}$") {
    Code(parsing: $0) != nil
  }

  private static let package: ScalarType = .init("a package such as cloud-init, or a service") { !$0.isEmpty }

  private static let placeholder: ScalarType = .init("a text of at least two characters") { $0.count > 1 }

  private static let source: ScalarType = .init("a file inside the directory of these settings") { path in
    !path.split(separator: "/", omittingEmptySubsequences: false).contains { $0.isEmpty || $0 == ".." }
  }

  private static let installedName: ScalarType = .init(
    "a name such as web.service or web.service.d/limits.conf"
  ) {
    LintConfiguration.isInstalledName($0)
  }

  private static let file: ScalarType = .init(
    "a path inside the directory of these settings", pattern: "^[^/ ][^ ]*$"
  ) { Grammar.relativePath.accepts($0) }

  private static let pattern: ScalarType = .init("a relative path pattern such as vendor/**/*.service") {
    PathPattern($0) != nil
  }
}
