public import Artifacts
public import FleetModel

extension BundleEmission {
  /// Returns what a changed bundle means if the descriptions show no effect, or `nil` for a file that is no bundle.
  ///
  /// A bundle is made of files that are compared themselves, and it changes with every version.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    guard change.path(below: "bundle") != nil else { return nil }
    guard !node.target.isNixOS else { return .idle("NixOS takes its units and programs from the flake") }
    guard let next = change.next.files(in: "bundle").first else {
      return ChangeMeaning(.content, "the node has no bundle any more")
    }
    return .idle(change.kind == .removed ? "replaced by \(next)" : "imagegen-install restarts nothing for it")
  }
}
