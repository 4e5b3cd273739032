internal import Bundles
internal import Diagnostics
public import FleetModel

extension NodeUnits {
  /// The steps of the first boot as data: the units run imagegen-install, which reads them.
  public static let firstBootFile: String = "/etc/imagegen/first-boot.json"
}

/// Knows which files of a node imagegen begins with comments of its own. It adds none to users' text, and JSON has none.
public struct FileHeaders: Sendable {
  private var pathsWithoutHeader: Set<String> = [NodeUnits.firstBootFile]

  public init(of node: Node) {
    let recipes = node.pathEntries.map(\.pathInRelease) + [node.timeZoneRecipe?.path].compactMap(\.self)
    pathsWithoutHeader.formUnion(recipes.map(\.description))
    for service in node.services {
      for unit in service.replacedUnits {
        pathsWithoutHeader.insert("/" + ReleaseChange.unitFolder + unit.value)
      }
      for file in service.files {
        switch file.content {
        case .toml where !file.isMadeOnNode, .environment where !file.isMadeOnNode: continue
        default: pathsWithoutHeader.insert(file.pathInRelease.description)
        }
      }
    }
  }

  public func hasHeader(at path: TargetPath) -> Bool { !pathsWithoutHeader.contains(path.description) }
}
