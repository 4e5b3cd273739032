internal import Diagnostics
internal import FleetModel
internal import NixEmission
internal import OutputStaging

/// A node whose files are in the stage, with what the rest of the build needs to know about them.
struct StagedNode: Sendable {
  @Indirect private(set) var node: Node
  /// The node's own files in the flake.
  let flakeFiles: [StagedFile]
  /// The content of `report/findings.json`, or `nil` if the node has no report.
  let findingsFile: [UInt8]?
  let moduleUsage: ModuleUsage
  let omittedSecrets: SecretOmissions
  let bootImages: BootImageSummary
  let lastCopies: LastCopies
}
