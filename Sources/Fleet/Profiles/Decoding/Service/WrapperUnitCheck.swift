internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Finds an `existing-unit` that runs /bin/true on Debian and Ubuntu, and only stands for the instances of a template.
enum WrapperUnitCheck {
  static let rule: Rule = Rule(
    "PR202", "existing-unit-is-wrapper", stopsOnlyReleases: true,
    finds: "An `existing-unit` that has no process, and only starts the unit that has one.",
    why:
      "The service would count as running after its daemon has failed, its settings would not reach the daemon, and `logs` would be empty.",
    example: "existing-unit: postgresql",
    instead: "existing-unit: postgresql@17-main  # or add `wrapper: true`")

  /// The major version of PostgreSQL that each release ships.
  private static let postgreSQLVersions: [String: Int] = [
    "jammy": 14, "bookworm": 15, "noble": 16, "trixie": 17, "resolute": 18,
  ]

  static func report(on template: ServiceTemplate, of node: Node) -> Report {
    let isWrapper = template.tree[ServiceKeys.isWrapper]
    if isWrapper.value, template.fixed.existingUnit == nil {
      return Report(
        Diagnostic(
          ProfileRules.contradiction, "wrapper is set without existing-unit", at: isWrapper.span,
          help: "remove `wrapper`, or name the unit with `existing-unit`"))
    }
    guard let unit = template.fixed.existingUnit, node.target.hasApt, !isWrapper.value,
      let real = realUnit(behind: unit.value, in: KnownSystem.of(node.target.system.value)?.apt?.suite ?? ""),
      !bringsOwnFile(for: unit.value, in: template)
    else { return Report() }
    return Report(
      Diagnostic(
        rule, "\(unit.value) has no process, and only starts other units", at: unit.span,
        help: "write `existing-unit: \(real)`; if you mean the wrapper, add `wrapper: true`",
        node: node.name.value.description))
  }

  private static func realUnit(behind unit: String, in suite: String) -> String? {
    switch unit {
    case "postgresql.service": "postgresql@\(postgreSQLVersions[suite].map(String.init) ?? "VERSION")-main"
    // Later releases run Postfix in this unit itself.
    case "postfix.service": ["jammy", "bookworm", "noble"].contains(suite) ? "postfix@-" : nil
    case "tor.service": "tor@default"
    case "openvpn.service": "openvpn@NAME"
    case "tinc.service": "tinc@NETWORK"
    default: nil
    }
  }

  private static func bringsOwnFile(for unit: String, in template: ServiceTemplate) -> Bool {
    template.tree.namedEntries(in: ServiceKeys.files).contains {
      $0.node[FileKeys.path]?.value.hasSuffix("/" + unit) == true
    }
  }
}
