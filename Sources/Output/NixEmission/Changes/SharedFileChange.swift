public import Artifacts
internal import Diagnostics
internal import Encodings
public import FleetModel
internal import NodeUnits

/// A change to a file that all nodes of a flake share. It is read once, however many nodes it concerns.
public struct SharedFileChange {
  public let file: FileChange
  /// The flake's `fleet.json` before and after, if that is the file. A damaged one is `nil`.
  let fleetData: (former: JSONValue?, next: JSONValue?)?

  public init(_ file: FileChange) {
    let read = { (files: ComparedFiles) in files.bytes(of: file.path).flatMap { try? JSONReader.parse($0) } }
    self.file = file
    fleetData = file.path == "flake/fleet.json" ? (read(file.former), read(file.next)) : nil
  }

  /// Returns what the change means for a node where its description cannot say, or `nil` if only that can.
  public func meaning(for node: Node) -> ChangeMeaning? {
    if fleetData != nil {
      return .all(changedRecipes.map { meaning(ofPackage: $0, for: node) })
        ?? .idle("only your own Nix modules read it")
    }
    let parts = file.path.split(separator: "/", maxSplits: 2).map(String.init)
    guard parts.count == 3 else { return nil }
    switch parts[1] {
    case "modules":
      // A module comes or goes with the file that imports it, which may belong to another node.
      return file.kind == .added || file.kind == .removed
        ? .idle("matters only to the files that import it") : ModuleTexts.meaning(ofChanging: parts[2])
    case "payloads":
      return parts[2].split(separator: "/").dropFirst().first.map {
        meaning(ofPackage: String($0), for: node)
      }
    default: return nil
    }
  }

  /// The names of the packages that `fleet.json` tells the flake to build differently.
  private var changedRecipes: [String] {
    let recipes = [fleetData?.former, fleetData?.next].map { document in
      let members = (document?["recipes"]?.members ?? []).flatMap { $0.value.members ?? [] }
      return Dictionary(grouping: members, by: \.key).mapValues { $0.map(\.value) }
    }
    return recipes[0].filter { name, recipe in recipes[1][name].map { $0 != recipe } ?? false }.keys.sorted()
  }

  /// The flake makes a package of the payloads of all nodes, so another node's program can change it.
  private func meaning(ofPackage name: String, for node: Node) -> ChangeMeaning {
    let package = Program.FlakeAttribute(input: "self", attribute: name)
    let paths = Set(node.services.flatMap(\.programs).filter { $0.nix?.value == package }.flatMap(\.paths))
    let inputs = ServiceInputs(node)
    let readers = node.services.filter { inputs[$0].contains(where: paths.contains) }
    if let restarts = ChangeMeaning.units(restarts: readers.flatMap(\.startedUnits)) { return restarts }
    if name == node.firstBoot.executable.value.lastComponent {
      return ChangeMeaning(.content, "only first-boot steps run it")
    }
    return OwnDiskCheck.mentions(["self"], on: node)
      ? .unclassified("a package that your modules may use") : .idle("no service of the node runs it")
  }
}
