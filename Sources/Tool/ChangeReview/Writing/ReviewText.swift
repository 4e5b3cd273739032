/// A review for people.
extension Review {
  /// GitHub takes comments of 65,536 characters. The rest is for what a workflow adds.
  static let commentBytes = 60_000
  /// For the note on what is left out.
  private static let noteBytes = 200

  private var headline: String {
    counts.map { "\($0.count) \($0.count == 1 ? $0.kind.words.one : $0.kind.words.several)" }.joined(
      separator: ", ")
  }

  var text: String {
    changes.isEmpty ? "" : headline + "\n" + Self.list(changes, \.text)
  }

  var markdown: String {
    guard !changes.isEmpty else { return "" }
    let start = "### \(headline)\n"
    let end = revisions.hasBaseMoved ? "\nimagegen \(revisions.sentence.markdown).\n" : ""
    let lines = changes.map { "- \($0.line.markdown)\n" }
    let shown = fitting(lines, into: Self.commentBytes - Self.noteBytes - start.utf8.count - end.utf8.count)
    let rest = lines.count - shown.count
    let note =
      "\n\(rest) of \(lines.count) lines are left out to fit into a comment. The headline counts them, and "
      + "`imagegen review --format text` prints them.\n"
    return start + Self.list(shown.map { changes[$0] }, \.markdown) + (rest > 0 ? note : "") + end
  }

  /// What the same nodes share is listed below their names, which is never longer than a line for each.
  private static func list(_ changes: [Change], _ write: (Sentence) -> String) -> String {
    var groups = Dictionary(grouping: changes, by: \.nodes)
    return changes.map { change in
      guard let group = groups[change.nodes] else { return "" }
      if change.nodes.isEmpty || group.count == 1 { return "- \(write(change.line))\n" }
      groups[change.nodes] = nil
      return "- \(write("\(names: change.nodes)")):\n"
        + group.map { "  - \(write($0.on([]).line))\n" }.joined()
    }.joined()
  }

  /// The kinds take turns, so that a thousand warnings do not push out a wipe.
  private func fitting(_ lines: [String], into bytes: Int) -> [Int] {
    var counts: [Change.Kind: Int] = [:]
    let turns = changes.map { change in
      counts[change.kind, default: 0] += 1
      return counts[change.kind] ?? 0
    }
    var (room, shown) = (bytes, [Int]())
    for index in lines.indices.sorted(by: { (turns[$0], $0) < (turns[$1], $1) })
    where lines[index].utf8.count <= room {
      room -= lines[index].utf8.count
      shown.append(index)
    }
    return shown.sorted()
  }
}
