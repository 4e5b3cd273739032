internal import Diagnostics
internal import FleetModel

/// Checks what a node asks of its distribution: packages, masks and people's accounts.
enum DistributionCheck {
  static func report(on node: Node) -> Report {
    var report: Report = Report()
    let refuse = { (message: String, span: Span?, help: String) in
      report.add(Diagnostic(FleetRules.unfitForDistribution, message, at: span, help: help))
    }
    for package in node.allPackages + node.allReplacedPackages
    where node.target.hasApt && !isDebianName(package.value) {
      refuse(
        "\(package.value) is not the name of a Debian package", package.span,
        "use the name that `apt-cache search` prints")
    }
    for package in node.allReplacedPackages
    where node.allPackages.contains(where: { $0.value == package.value }) {
      refuse(
        "\(package.value) is replaced, but \(node.name.value) also has it in `packages`", package.span,
        "remove it from one of the two lists")
    }
    for unit in node.services.flatMap(\.replacedUnits) {
      guard let owner = node.services.first(where: { !$0.isFilesOnly && $0.unit == unit.value }) else {
        continue
      }
      refuse(
        "\(unit.value) is replaced, but it is the unit of \(owner.name.value)", unit.span,
        owner.isGenerated ? "set another `unit-name` for \(owner.name.value)" : "remove it from `replaces`")
    }
    for admin in node.access.admins {
      guard let service = node.services.first(where: { $0.user == admin.name.value }) else { continue }
      refuse(
        "\(service.name.value) runs as \(admin.name.value), who would get sudo", admin.name.span,
        "give the admin another name")
    }
    return report
  }

  /// Debian Policy 5.6.1. apt takes a hyphen at the end for the wish to remove a package.
  private static func isDebianName(_ name: String) -> Bool {
    name.count > 1 && !name.hasSuffix("-") && !name.contains { $0.isUppercase || $0 == "_" }
  }
}
