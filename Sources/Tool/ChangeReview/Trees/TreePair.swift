/// The two copies, and which files of the one became which of the other.
struct TreePair {
  /// Files are compared line by line only while there are no more pairs than this.
  private static let mostPairs = 100_000

  let base: Snapshot
  let head: Snapshot
  /// Paths that are added, removed or different, in order.
  let changed: [String]
  /// The new paths of renamed files, by their former ones.
  private(set) var renames: [String: String] = [:]

  init(base: Snapshot, head: Snapshot) {
    (self.base, self.head) = (base, head)
    changed = Set(base.marks.keys).union(head.marks.keys).filter { base.marks[$0] != head.marks[$0] }
      .sorted { $0.lexicographicallyPrecedes($1) }.map { String(decoding: $0, as: UTF8.self) }
    var gone = Set(base.files).subtracting(head.files)
    var new = Set(head.files).subtracting(base.files)
    let content = { (path: String, tree: Snapshot) in tree.marks[Array(path.utf8)]?.content ?? "" }
    pair(&gone, &new) { content($0, $1) + $0.fileName }
    pair(&gone, &new, by: content)
    pairSimilar(&gone, &new)
    pair(&gone, &new) { path, _ in path.fileName }
  }

  /// What a file of the base is called in the head.
  func next(_ path: String) -> String { renames[path] ?? path }

  /// Where most renamed files of a directory went, for one that is gone.
  func destination(of directory: String) -> String? {
    let moves = renames.filter { $0.key.directory == directory }.map(\.value.directory)
    return Dictionary(grouping: moves) { $0 }.max { ($0.value.count, $1.key) < ($1.value.count, $0.key) }?.key
  }

  private mutating func pair(
    _ gone: inout Set<String>, _ new: inout Set<String>, by key: (String, Snapshot) -> String
  ) {
    var waiting = Dictionary(grouping: new.sorted(by: >)) { key($0, head) }
    for path in gone.sorted() {
      if let next = waiting[key(path, base)]?.popLast() { rename(path, to: next, &gone, &new) }
    }
  }

  /// Like git, it takes files that share half of their content for one.
  private mutating func pairSimilar(_ gone: inout Set<String>, _ new: inout Set<String>) {
    guard (1...Self.mostPairs).contains(gone.count * new.count) else { return }
    let lines = { (paths: Set<String>, tree: Snapshot) in
      paths.sorted().map {
        (path: $0, lines: Set(tree.text(of: $0, limit: 64 << 10)?.split(separator: 10) ?? []))
      }
    }
    let weight = { (lines: Set<ArraySlice<UInt8>>) in lines.reduce(0) { $0 + $1.count } }
    var candidates: [(share: Int, old: String, next: String)] = []
    let nextFiles = lines(new, head)
    for old in lines(gone, base) {
      for next in nextFiles {
        let share =
          100 * weight(old.lines.intersection(next.lines)) / max(weight(old.lines), weight(next.lines), 1)
        // Units have much in common, so the same name counts for more than any likeness.
        if share >= 50 {
          candidates.append(
            (share + (old.path.fileName == next.path.fileName ? 100 : 0), old.path, next.path))
        }
      }
    }
    for found in candidates.sorted(by: { ($1.share, $0.old, $0.next) < ($0.share, $1.old, $1.next) })
    where gone.contains(found.old) && new.contains(found.next) {
      rename(found.old, to: found.next, &gone, &new)
    }
  }

  private mutating func rename(
    _ path: String, to next: String, _ gone: inout Set<String>, _ new: inout Set<String>
  ) {
    renames[path] = next
    gone.remove(path)
    new.remove(next)
  }
}
