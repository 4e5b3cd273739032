internal import Artifacts
internal import Diagnostics
public import FleetModel
internal import NetbootEmission

/// Which of the built nodes can boot from their `netboot` directories, and what the others lack.
public struct BootImageSummary: Sendable {
  /// The nodes that have their image.
  public private(set) var bootable: [Name] = []
  /// The nodes that `--boot-image` would give one.
  public private(set) var withoutImage: [Name] = []
  /// The nodes that the built-in image does not support, and whose profiles name no other.
  public private(set) var unsupported: [Name] = []
  /// The nodes without the output `netboot`.
  public private(set) var withoutNetboot: [Name] = []
  /// The attribute of the fleet's flake that builds an image for the unsupported nodes, if it has one.
  public private(set) var imageAttribute: String?
  /// The nodes whose previous image is gone, by the reason.
  private var removed: [String: [Name]] = [:]

  init() {}

  init(of node: Node, tree: ArtifactTree, previous: PreviousBootImages) {
    let name = node.name.value
    guard !tree.artifacts.contains(where: { $0.kind == .image }) else {
      bootable = [name]
      return
    }
    if case .unusable(let reason) = previous.state(of: node) { removed[reason] = [name] }
    guard node.outputs.contains(.netboot) else {
      withoutNetboot = [name]
      return
    }
    guard !node.hasBootImage else {
      withoutImage = [name]
      return
    }
    unsupported = [name]
    if node.target.isNixOS {
      imageAttribute = node.installerBuildAttribute + ".netbootImage"
    }
  }

  mutating func add(_ other: BootImageSummary) {
    bootable += other.bootable
    withoutImage += other.withoutImage
    withoutNetboot += other.withoutNetboot
    unsupported += other.unsupported
    imageAttribute = imageAttribute ?? other.imageAttribute
    for (reason, nodes) in other.removed { removed[reason, default: []] += nodes }
  }

  /// Returns the warnings about removed images.
  func report(forFleet fleet: Name) -> Report {
    var report = Report()
    for (reason, nodes) in removed.sorted(by: { $0.key < $1.key }) {
      let names = nodes.sorted().map(\.description).abridged()
      let operand = nodes.count == 1 ? "\(fleet)/\(nodes[0])" : fleet.description
      let firstStep = withoutNetboot.contains(nodes[0]) ? "set `outputs+: [netboot]` and " : ""
      report.add(
        Diagnostic(
          NetbootRules.imageRemoved, "removed the boot image of \(names): \(reason)", at: nil,
          help: "\(firstStep)run `\(OfferedCommand(.build, [operand, "--boot-image"]))` if you still need one"
        ))
    }
    return report
  }
}
