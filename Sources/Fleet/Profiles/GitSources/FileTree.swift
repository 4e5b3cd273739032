internal import Diagnostics
internal import Host

/// The files and links below a directory. Bundles have no links, so each becomes a copy of what it leads to.
struct FileTree {
  static let mostFiles = 5000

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
    while let (prefix, root, links) = waiting.popLast() {
      for entry in entries {
        guard let rest = Self.relative(entry.path, to: root) else { continue }
        let name = [prefix, rest].filter { !$0.isEmpty }.joined(separator: "/")
        if leavesOut(name, entry.path, root) { continue }
        switch entry.kind {
        case .file(let isExecutable):
          selection.members.append(Member(name: name, path: entry.path, isExecutable: isExecutable))
        case .obstacle(let what, let help):
          throw ShippingFlaw(rule, name.isEmpty ? "is \(what)" : "has \(name), \(what)", help: help)
        case .link:
          let target = HostFile.real(entry.path)
          guard !(links + [entry.path]).contains(where: { Self.relative($0, to: target) != nil }) else {
            throw ShippingFlaw(
              rule, "has the link \(name), which leads back to itself", help: "remove the link")
          }
          if entries.contains(where: { Self.relative($0.path, to: target) != nil }),
            !leavesOut(name, target, target)
          {
            selection.targets.append(target)
            waiting.append((name, target, links + [entry.path]))
          } else {
            let text = (try? HostFile.target(of: entry.path)) ?? target
            selection.strays.append(Stray(name: name, text: text, target: target))
          }
        }
        guard max(selection.members.count, selection.targets.count) <= Self.mostFiles else {
          throw ShippingFlaw(
            rule, "has more than \(Self.mostFiles) files", help: "pack what it needs into fewer files")
        }
      }
    }
    selection.members.sort { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    return selection
  }

  /// What is left of a path behind a directory. By bytes: a name may begin with a combining mark.
  static func relative(_ path: String, to directory: String) -> String? {
    let start = directory == "/" ? "" : directory
    guard path.utf8.starts(with: start.utf8) else { return nil }
    let rest = path.utf8.dropFirst(start.utf8.count)
    return rest.isEmpty || rest.first == 47 ? String(decoding: rest.dropFirst(), as: UTF8.self) : nil
  }

  static func name(of path: String) -> String {
    String(decoding: path.utf8.split(separator: 47).last ?? ""[...].utf8, as: UTF8.self)
  }
}
