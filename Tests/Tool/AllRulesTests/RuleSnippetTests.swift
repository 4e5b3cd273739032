import AllRules
import Diagnostics
import Testing
import YAMLSources

@testable import Profiles

/// Manuals show pieces of profiles. What they recommend has to be accepted, and what they warn of may be refused by
/// their own rule alone.
@Suite struct RuleSnippetTests {
  private static let rules = RuleCatalogue.all.filter { rule in
    // Those of YAML show texts that cannot be read; those of units show units, and baselines as JSON.
    !YAMLRules.all.contains(rule) && rule.code.family != "SY"
  }

  @Test func `the schema accepts what a rule recommends`() {
    let snippets = Self.rules.filter { isProfile($0.instead) }
    #expect(snippets.count > 80)
    for rule in snippets { #expect(findings(in: rule.instead) == [], "\(rule.code): \(rule.instead)") }
  }

  /// Rules whose examples the schema refuses by itself.
  private static let refusedByForm = [
    "FL040": "a placeholder is reported instead of the form that it breaks",
    "NX001": "no profile can contain NUL",
    "PR083": "the grammar of an exception's value has no line breaks",
    "PR091": "the grammar of variables has no line breaks",
    "PR094": "the grammar of variables has no line breaks",
  ]

  @Test func `the schema refuses an example for the reason of its rule alone`() {
    let snippets = Self.rules.filter { isProfile($0.example) }
    #expect(snippets.count > 80)
    for rule in snippets {
      let others = findings(in: rule.example).filter { !$0.hasPrefix(rule.code.description) }
      let isKnown = Self.refusedByForm[rule.code.description] != nil
      #expect(others.isEmpty != isKnown, "\(rule.code): \(rule.example): \(others)")
    }
  }

  @Test func `a key that does not exist is found in a snippet`() {
    #expect(findings(in: "access: {keys: []}") != [])
    #expect(findings(in: "kernel-arguments: [debug]") != [])
    #expect(findings(in: "inputs: {nixpkgs: {github: NixOS/nixpkgs, narHash: …}}") != [])
  }

  /// Whether a text is a mapping as profiles have it: other texts are commands, units, scripts and words.
  private func isProfile(_ text: String) -> Bool {
    guard let tree = parse(text), case .mapping(let entries) = tree.content else { return false }
    return entries.allSatisfy { entry in
      entry.key.utf8.allSatisfy { (97...122).contains($0) || (48...57).contains($0) || $0 == 45 || $0 == 43 }
    }
  }

  private func parse(_ text: String) -> YAMLNode? {
    YAMLDocument.parse(Array(whole(text).utf8), source: SourceID(index: 0)).value
  }

  /// What an ellipsis leaves out is not checked.
  private func whole(_ text: String) -> String {
    text.replacing(", …", with: "").replacing("{…}", with: "{}").replacing("[…]", with: "[a]")
  }

  /// What the schema says of a snippet where it fits best.
  private func findings(in snippet: String) -> [String] {
    guard let tree = parse(snippet) else { return ["no YAML"] }
    let text = Array(whole(snippet).utf8)
    let isLeftOut = { (finding: Diagnostic) in
      guard let span = finding.span, span.end <= text.count else { return false }
      return String(decoding: text[Int(span.start)..<Int(span.end)], as: UTF8.self).contains("…")
    }
    let places =
      DocumentKind.allCases.map(\.schema) + [SandboxKeys.schema, SettingsKeys.schema]
      + CredentialKeys.variants + ReferenceKeys.variants
    let keys = tree.entries.map { ListOperator.split($0.key).name }
    let fitting = places.filter { place in keys.allSatisfy { place.field(named: $0) != nil } }
    let reports = (fitting.isEmpty ? places : fitting).map { schema in
      var validation = SchemaValidation(isComposed: true, source: [])
      validation.validate(tree, as: schema, key: "snippet")
      return validation.report.diagnostics.filter { !isLeftOut($0) }.map { "\($0.code) \($0.message)" }
    }
    return reports.min { $0.count < $1.count } ?? []
  }
}
