import Bundles
internal import Diagnostics
public import FleetModel

/// Which service reads which file of a node. Everything that says what restarts takes it from here.
///
/// A service reads the files, programs and secrets that it declares. It also reads another one's if a command or a variable of
/// its own has the exact path, which never takes the file from its owner.
public struct ServiceInputs: Sendable {
  /// By service, in order.
  private var paths: [Name: [TargetPath]] = [:]

  public init(_ node: Node) {
    let trees: ShippedTrees = ShippedTrees(node)
    let owned = node.services.map { Self.declared(by: $0, trees) }
    let others = [node.clusterConfig?.path.value].compactMap(\.self)
    var known = Dictionary((owned.joined() + others).map { ($0.description, $0) }) { first, _ in first }
    for file in node.services.flatMap(\.files) { known[file.path.value.description] = file.pathInRelease }
    for (service, own) in zip(node.services, owned) {
      let named = Self.commandsAndVariables(of: service).flatMap(Self.paths).compactMap {
        known[$0] ?? (trees.all.isEmpty ? nil : TargetPath($0).flatMap(trees.tree(at:)))
      }
      paths[service.name.value] = Set(own + named).sorted()
    }
  }

  /// What a service reads, in order.
  public subscript(service: Service) -> [TargetPath] { paths[service.name.value] ?? [] }

  private static func declared(by service: Service, _ trees: ShippedTrees) -> [TargetPath] {
    var paths = service.files.map(\.pathInRelease) + service.entriesReadAtStart.map(\.pathInRelease)
    paths += service.downloads.map(\.path.value) + service.secretPaths
    paths += [service.environmentFile?.path.value, service.container?.launcher].compactMap(\.self)
    return paths + service.programs.flatMap(trees.paths(of:)) + service.directories.map(trees.path(of:))
  }

  static func commandsAndVariables(of service: Service) -> [String] {
    var variables = service.plainVariables
    for case .environment(let entries) in service.files.map(\.content) { variables += entries }
    let words = service.command.compactMap {
      if case .text(let text) = $0.content.value { text } else { nil }
    }
    let directives = service.rawDirectives.filter { directive in
      ["Exec", "Environment", "LoadCredential", "BindPaths", "BindReadOnlyPaths"].contains(
        where: directive.key.hasPrefix)
    }
    let beside = (service.secretEnvironment?.variables ?? []).flatMap(\.parts).compactMap {
      if case .text(let text) = $0 { text } else { nil }
    }
    return words + beside + variables.map(\.value.value) + directives.map(\.value.value)
  }

  /// What can be an absolute path in a text: all of it, a part between separators, or what follows an option's letter,
  /// systemd's prefixes or `file://`.
  private static func paths(in text: String) -> [String] {
    guard text.utf8.contains(UInt8(ascii: "/")) else { return [] }
    let parts = text.utf8.split(whereSeparator: separators.contains).compactMap { part -> String? in
      guard let slash = part.firstIndex(of: UInt8(ascii: "/")) else { return nil }
      let prefix = part[..<slash]
      guard prefix.allSatisfy("-@+!".utf8.contains) || prefix.count == 2 && prefix.first == UInt8(ascii: "-")
      else { return nil }
      return "/" + String(decoding: part[slash...].drop { $0 == UInt8(ascii: "/") }, as: UTF8.self)
    }
    return [text] + parts
  }

  private static let separators: [UInt8] = Array(" \t\n\"'`=:,;&|<>()[]{}?".utf8)
}

extension ConfigurationFile {
  /// Its own path, or that of its recipe.
  public var pathInRelease: TargetPath {
    isMadeOnNode ? TargetPath("/" + FileRecipe.path(of: path.value.relative)) ?? path.value : path.value
  }
}

extension Service {
  /// What it reads again on a reload; `nil` if it has none.
  public var reloadedPaths: [TargetPath]? {
    guard reload != nil else { return nil }
    var paths = files.filter { !$0.restarts }.map(\.pathInRelease)
    paths += directories.filter { !$0.restarts }.map(\.path.value)
    paths += downloads.filter { !$0.restarts }.map(\.path.value)
    return paths + entriesReadAtStart.filter { !$0.restarts }.map(\.pathInRelease)
  }

  /// Its links and absent paths. The rights of a directory take effect without a restart.
  public var entriesReadAtStart: [PathEntry] { pathEntries.filter { $0.directoryRights == nil } }
}
