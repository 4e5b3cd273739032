internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import SecretStore

/// What a change does to encrypted stores, as far as their files tell without a key. A plain store is never read.
struct StoreReview {
  /// A file of a store that differs; `nil` on the side that lacks it.
  private struct Difference {
    /// Below the store.
    let path: String
    let old: [UInt8]?
    let new: [UInt8]?
  }

  private static let largestFile: Int = 2 * SecretFolder.limit

  private(set) var changes: [Change] = []
  /// The changed files that it has accounted for.
  private(set) var paths: Set<String> = []

  /// - Parameter closed: Directories that may have a store for each fleet.
  init(_ trees: TreePair, in closed: [String], of repository: Repository) throws(CommandFailure) {
    var stores: [String: [Difference]] = [:]
    for path in trees.changed {
      guard let top = closed.first(where: path.isWithin), path.parts.count > top.parts.count + 1 else {
        continue
      }
      let store: String = top.child(path.parts[top.parts.count])
      let marks: [Snapshot.Mark?] = [trees.base, trees.head].map { $0.marks[Array(path.utf8)] }
      let inner: String = path.parts.dropFirst(store.parts.count).joined(separator: "/")
      guard
        [trees.base, trees.head].contains(where: { $0.marks[Array(store.child("store.pub").utf8)] != nil }),
        marks.allSatisfy({ $0?.kind != .link && $0?.kind != .submodule }), TreeListing.isUnicode(path)
      else { continue }
      paths.insert(path)
      let isPlainSecret: Bool =
        SecretFile(inner)?.isPrivate == true && !inner.hasSuffix(".age") && !inner.hasSuffix(".removed")
      var contents: [[UInt8]?] = []
      for mark in marks {
        contents.append(mark == nil ? nil : isPlainSecret ? [] : try Self.content(mark, at: path, repository))
      }
      if contents[0] != contents[1] || contents[0] == [] {
        stores[store, default: []].append(Difference(path: inner, old: contents[0], new: contents[1]))
      }
    }
    for (store, differences) in stores.sorted(by: { $0.key < $1.key }) { describe(differences, of: store) }
  }

  /// Empty for what is too large to be a file of a store.
  private static func content(_ mark: Snapshot.Mark?, at path: String, _ repository: Repository)
    throws(CommandFailure) -> [UInt8]
  {
    guard let id = mark?.content else {
      return (try? HostFolder(repository.top).openBelow(path).readAll(limit: largestFile)) ?? []
    }
    let size: Int = try repository.sizes(ofBlobs: [id])[0]
    return size > largestFile ? [] : Array(try repository.contents(ofBlobs: [(id, size)])[0])
  }

  private mutating func describe(_ differences: [Difference], of store: String) {
    let isRekeyed: Bool = differences.contains { $0.path == "store.pub" }
    var (values, others): ([(file: SecretFile, difference: Difference)], [String]) = ([], [])
    for difference in differences {
      let path: String = difference.path
      if path.directory == Operators.folder {
        let name: String = String(path.fileName.prefix { $0 != "." })
        if path.hasSuffix(".pub"), describe(operator: name, difference, of: store) { continue }
        // Each operator's copy of the store's key changes with that key, or comes with the operator.
        let isNew: Bool = differences.contains {
          $0.path == "\(Operators.folder)/\(name).pub" && $0.old == nil
        }
        if !isRekeyed, !isNew { others.append(path) }
      } else if path.hasSuffix(".age"), let file = SecretFile(String(path.dropLast(".age".count))) {
        values.append((file, difference))
      } else if path == "store.pub" {
        add(
          .secret, "\(name: store) \(own: difference.old == nil ? "is encrypted" : "gets another key")",
          "store-key", [path], store)
      } else {
        others.append(path)
      }
    }
    describe(values, of: store)
    if !others.isEmpty {
      add(.secret, "\(name: store) has other changes in \(names: others)", "other-files", others, store)
    }
  }

  /// `false` if the key stays.
  private mutating func describe(operator name: String, _ difference: Difference, of store: String) -> Bool {
    let keys: [[String]?] = [difference.old, difference.new].map { bytes in
      bytes.map {
        KeyText.lines($0).filter { $0.first?.hasPrefix("#") == false }.map {
          $0.prefix(2).joined(separator: " ")
        }
      }
    }
    guard keys[0] != keys[1] else { return false }
    guard let key = keys[1]?.map({ $0.hasPrefix("ssh-") ? LoginKey($0).fingerprint : $0 }) else {
      add(.operators, "operator \(name: name) is removed from \(name: store)", "removed", [name], store)
      return true
    }
    let (words, word): (String, String) =
      keys[0] == nil ? ("is added to", "added") : ("gets another key for", "replaced")
    add(
      .operators,
      "operator \(name: name) \(own: words) \(name: store), and can read all its secrets: \(names: key)",
      word, [name], store)
    return true
  }

  private mutating func describe(_ values: [(file: SecretFile, difference: Difference)], of store: String) {
    var (added, removed, replaced, resealed): ([String: String], [String: String], [String], [String]) = (
      [:], [:], [], []
    )
    for (file, difference) in values {
      let name: String = file.folder == SecretFile.keys ? file.secret?.description ?? file.path : file.path
      let labels: [SealedLabel?] = [difference.old, difference.new].map {
        $0.flatMap { SealedLabel($0, of: file) }
      }
      if difference.old == nil {
        added[name] = labels[1]?.stamp ?? name
      } else if difference.new == nil {
        removed[name] = labels[0]?.stamp ?? name
      } else if let old = labels[0], let new = labels[1], old.stamp == new.stamp, old.key != new.key {
        resealed.append(name)
      } else {
        replaced.append(name)
        if labels[0]?.size == 32 {
          add(
            .secret,
            "\(name: name) of \(name: store) has the size of a key32, and its data may become unreadable",
            "data-key", [name], store)
        }
      }
    }
    for (old, stamp) in removed.sorted(by: <) {
      // A value that is set aside keeps its stamp too.
      guard let new = added.filter({ $0.value == stamp && !$0.key.contains("/replaced-") }).keys.min() else {
        continue
      }
      (added[new], removed[old]) = (nil, nil)
      add(
        .secret, "secret \(name: old) of \(name: store) is renamed to \(name: new)", "renamed", [old, new],
        store)
    }
    let kinds: [(names: [String], word: String, text: String)] = [
      (replaced, "replaced", "gets other values of"), (added.keys.sorted(), "added", "gets the new secrets"),
      (removed.keys.sorted(), "removed", "loses the secrets"),
      (resealed, "resealed", "has values sealed again, whose labels say that they stay:"),
    ]
    for kind in kinds where !kind.names.isEmpty {
      add(.secret, "\(name: store) \(own: kind.text) \(names: kind.names)", kind.word, kind.names, store)
    }
  }

  private mutating func add(
    _ kind: Change.Kind, _ sentence: Sentence, _ word: String, _ names: [String], _ store: String
  ) {
    changes.append(
      Change(kind, sentence, ["store": .string(store), "change": .string(word), "names": .strings(names)]))
  }
}
