internal import Bundles
internal import Diagnostics
internal import Host

/// The files and links below a directory. Each link also gives a copy of what it leads to.
public struct FileTree: Sendable {
  static let mostFiles: Int = TreeList.fileLimit

  enum Kind {
    case file(isExecutable: Bool)
    case link
    /// Something that cannot be copied: what it is, and what to do.
    case obstacle(String, help: String)
  }

  struct Entry {
    /// Absolute, without links above it.
    let path: String
    var kind: Kind
  }

  /// A file, and the name that it is copied to.
  struct Member {
    let name: String
    let path: String
    let isExecutable: Bool
    /// The path of the first link on the way to it.
    let link: String?
  }

  /// A link that leads to nothing in the tree.
  struct Stray {
    let name: String
    /// What the link says.
    let text: String
    /// Where it ends.
    let target: String
  }

  /// What a path of the tree gives.
  struct Selection {
    /// In order of their names' bytes.
    var members: [Member] = []
    /// Where the links lead.
    var targets: [String] = []
    var strays: [Stray] = []
    /// The links that lie behind no other, and where they lead.
    var links: [(name: String, path: String, target: String)] = []
  }

  var entries: [Entry] = []

  /// The files of a directory, or a single file with an empty name.
  ///
  /// - Parameter leavesOut: Asked with a name, its path, and the directory that it was found in.
  func select(
    _ path: String, rule: Rule, leavesOut: (String, String, String) -> Bool = { _, _, _ in false }
  ) throws(ShippingFlaw) -> Selection {
    var selection = Selection()
    var waiting = [(name: "", path: path, links: [String]())]
    var sorted: [Entry] = []
    var count: Int = 0
    while let (prefix, root, links) = waiting.popLast() {
      for entry in links.isEmpty ? entries[...] : Self.entries(at: root, in: sorted) {
        guard let rest = Self.relative(entry.path, to: root) else { continue }
        let name = [prefix, rest].filter { !$0.isEmpty }.joined(separator: "/")
        if leavesOut(name, entry.path, root) { continue }
        switch entry.kind {
        case .file(let isExecutable):
          selection.members.append(
            Member(name: name, path: entry.path, isExecutable: isExecutable, link: links.first))
        case .obstacle(let what, let help):
          throw ShippingFlaw(rule, name.isEmpty ? "is \(what)" : "has \(name), \(what)", help: help)
        case .link:
          let target = HostFile.real(entry.path)
          guard !(links + [entry.path]).contains(where: { Self.relative($0, to: target) != nil }) else {
            throw ShippingFlaw(
              rule, "has the link \(name), which leads back to itself", help: "remove the link")
          }
          if sorted.isEmpty { sorted = Self.inListOrder(entries) }
          if !Self.entries(at: target, in: sorted).isEmpty, !leavesOut(name, target, target) {
            if links.isEmpty { selection.links.append((name, entry.path, target)) }
            selection.targets.append(target)
            waiting.append((name, target, links + [entry.path]))
          } else {
            let text = (try? HostFile.target(of: entry.path)) ?? target
            selection.strays.append(Stray(name: name, text: text, target: target))
          }
        }
        if links.isEmpty { count += 1 }
        // Links that lead to links multiply the copies.
        guard count <= Self.mostFiles, selection.members.count + selection.targets.count <= 5 * Self.mostFiles
        else {
          throw ShippingFlaw(
            rule, "has more than \(Self.mostFiles) files",
            help:
              "leave out what the program does not need, such as tests and the dependencies of its development"
          )
        }
      }
    }
    selection.members.sort { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    selection.links.sort { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    return selection
  }

  /// What lies below a directory then follows it directly.
  private static func inListOrder(_ entries: [Entry]) -> [Entry] {
    entries.map { (key: Array($0.path.utf8), entry: $0) }.sorted { TreeList.precedes($0.key, $1.key) }.map(
      \.entry)
  }

  private static func entries(at path: String, in sorted: [Entry]) -> ArraySlice<Entry> {
    let key: [UInt8] = Array(path.utf8)
    var (low, high): (Int, Int) = (0, sorted.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if TreeList.precedes(Array(sorted[middle].path.utf8), key) { low = middle + 1 } else { high = middle }
    }
    return sorted[low...].prefix { relative($0.path, to: path) != nil }
  }

  /// What is left of a path behind a directory. By bytes: a name may begin with a combining mark.
  public static func relative(_ path: String, to directory: String) -> String? {
    let start = directory == "/" ? "" : directory
    guard path.utf8.starts(with: start.utf8) else { return nil }
    let rest = path.utf8.dropFirst(start.utf8.count)
    return rest.isEmpty || rest.first == 47 ? String(decoding: rest.dropFirst(), as: UTF8.self) : nil
  }

  public static func name(of path: String) -> String {
    String(decoding: path.utf8.split(separator: 47).last ?? ""[...].utf8, as: UTF8.self)
  }
}
