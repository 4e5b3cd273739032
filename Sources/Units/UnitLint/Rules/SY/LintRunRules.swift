public import Diagnostics

/// What is told of a run's settings; whoever reads the settings finds these.
public enum LintRunRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [unknownRule, unusedException, missingFile, unknownPackage, nothingRead]

  /// A code that no rule has.
  public static let unknownRule = Rule(
    "SY094", "unknown-rule",
    finds: "A code in the lint settings that matches no rule or rule family.",
    why: "Findings you want to hide are still reported, or rules you want to run are skipped.",
    example: "lint: {ignore: [SY999]}", instead: "lint: {ignore: [SY001]}")
  /// A rule that is left out of files where it finds nothing.
  public static let unusedException = Rule(
    "SY095", "unused-exception", .note,
    finds: "An ignore-in entry for a rule that finds nothing in those files.",
    why: "The entry would hide the same mistake if someone makes it again.",
    example: "lint: {ignore-in: {\"vendor/*\": [SY001]}}  # vendor/ was mended since",
    instead: "lint: {ignore: []}")
  public static let missingFile: Rule = Rule(
    "SY097", "installed-as-without-file", .warning,
    finds: "An installed-as entry for a file that does not exist.",
    why: "If the file has moved, it is linted under its own name, or not at all.",
    example: "lint: {installed-as: {gone.mount: srv-data.mount}}",
    instead: "lint: {installed-as: {files/data.mount: srv-data.mount}}")

  public static let unknownPackage: Rule = Rule(
    "SY098", "unknown-host-package",
    finds: "A name in host-packages that is neither a known package nor the service of an unknown one.",
    why: "Cycles through the package that you mean would still be reported.",
    example: "lint: {host-packages: {cloudinit: false}}",
    instead: "lint: {host-packages: {cloud-init: false}}")

  public static let nothingRead: Rule = Rule(
    "SY099", "nothing-read",
    finds:
      "A run of lint that has read none of the units that it was asked for, or cannot read their fstab or crypttab.",
    why: "A CI job would pass without having checked anything.",
    example: "imagegen lint --all  # every fleet has its own flake", instead: "imagegen lint result")
}
