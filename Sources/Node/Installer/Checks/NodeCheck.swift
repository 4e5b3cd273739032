internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The base class of the checks. Each subclass covers one topic, and `Inspection.runAllChecks` lists them.
class NodeCheck {
  final let inspection: Inspection
  final let tree: NodeTree
  final let manifest: BundleManifest
  /// The release's contents, or `nil` if only its manifest is known.
  final let bundle: OpenBundle?
  final let active: InstalledRelease?

  final var context: InstallerContext { inspection.context }

  init(inspection: Inspection) {
    self.inspection = inspection
    tree = inspection.context.tree
    manifest = inspection.manifest
    bundle = inspection.bundle
    active = inspection.active
  }

  /// Records a finding: a violated rule, which stops the installation unless the operator skips that rule.
  final func addFinding(_ rule: NodeRule, _ message: String, subject: String? = nil, help: String? = nil) {
    inspection.findings.append(InstallerError(rule: rule, message, subject: subject, help: help))
  }
}
