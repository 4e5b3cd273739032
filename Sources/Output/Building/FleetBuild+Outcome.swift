public import Diagnostics
public import FleetModel
public import NixOSAnywhere

extension FleetBuild {
  /// The findings of a build and a summary of what it wrote. If the findings include an error, nothing was written.
  public struct Outcome {
    public internal(set) var report: Report
    /// The secret files that the output lacks.
    public private(set) var secrets: SecretOmissions = .init()
    /// The outputs that at least one node got.
    public private(set) var outputs: Set<Output> = []
    /// Whether at least one NixOS node got a bundle.
    public private(set) var hasNixOSBundle: Bool = false
    public private(set) var bootImages: BootImageSummary = .init()
    /// The commands for the nodes that nixos-anywhere can install, in no particular order.
    public private(set) var installCommands: [NixOSAnywhereCommand] = []

    /// Adds a node to the summary, without its findings.
    mutating func add(_ staged: StagedNode) {
      let node = staged.node
      secrets.add(staged.omittedSecrets)
      bootImages.add(staged.bootImages)
      outputs.formUnion(node.outputs)
      if node.target.isNixOS, node.outputs.contains(.bundle) { hasNixOSBundle = true }
      if node.outputs.contains(.nixos), let command = NixOSAnywhereCommand(for: node) {
        installCommands.append(command)
      }
    }
  }
}
