internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Profiles
internal import SystemdUnits

/// The fixes of some findings, and the comments that would ignore them.
struct QuickFixes {
  static let kind = "quickfix"
  /// Each comment or spelling takes a run of the linter or the parser, and a selection may have thousands of findings.
  private static let mostTried = 8

  let around: Surroundings
  let editor: Editor

  func answer(for findings: [Finding]) -> JSONValue {
    let fixes = findings.filter { !$0.edits.isEmpty }.map {
      action(title(of: $0, $0.edits), $0, $0.edits, isPreferred: $0.isFixSafe)
    }
    let first = findings.prefix(Self.mostTried)
    guard let file = around.document.place.profile else { return .array(fixes + comments(for: first)) }
    return .array(fixes + first.compactMap { spelling(for: $0, in: file) })
  }

  /// Replaces an unknown key, word or name by the nearest one that may be written there.
  private func spelling(for finding: Finding, in file: ProfileFile) -> JSONValue? {
    let (bytes, place) = (around.document.text.bytes, finding.location.bytes)
    guard finding.code != nil, place.upperBound <= bytes.count,
      let found = around.enter({ ProfileProposals(at: place.lowerBound, in: bytes, of: file) }),
      found.bytes == place
    else { return nil }
    let word = String(decoding: bytes[place], as: UTF8.self)
    guard let meant = Suggestion.nearest(to: word, in: found.words.map(\.text)), meant != word else {
      return nil
    }
    let edits = [Finding.Placed(location: finding.location, text: meant)]
    return action(title(of: finding, edits), finding, edits, isPreferred: false)
  }

  /// Only the linter knows where a comment counts, so one is offered if the linter then finds less.
  private func comments(for findings: ArraySlice<Finding>) -> [JSONValue] {
    guard !findings.isEmpty else { return [] }
    let text = around.document.text
    let elements = UnitSource(text.bytes, source: SourceID(index: 0)).elements
    let before = Examination(around).findings
    var offered: Set<Finding.Placed> = []
    return findings.compactMap { finding -> JSONValue? in
      guard let code = finding.code,
        let element = elements.last(where: { $0.range.lowerBound <= finding.location.bytes.lowerBound })
      else { return nil }
      let start = max(element.range.lowerBound, text.bytes.byteOrderMarkLength)
      let edit = Finding.Placed(
        location: around.location(start..<start), text: "# imagegen: ignore[\(code)]" + text.lineBreak)
      guard offered.insert(edit).inserted else { return nil }
      var bytes = text.bytes
      bytes.insert(contentsOf: edit.text.utf8, at: start)
      let after = Examination(around.with(bytes)).findings
      guard after.count < before.count else { return nil }
      return action("Ignore \(code) here", finding, [edit], isPreferred: false)
    }
  }

  /// The help of a finding may name several remedies; the title says which one this is.
  private func title(of finding: Finding, _ edits: [Finding.Placed]) -> String {
    let title = "Fix \(finding.code?.description ?? "")"
    let (edit, bytes) = (edits[0], around.document.text.bytes)
    guard edits.count == 1, edit.location.uri == around.document.uri else { return title }
    let old = String(decoding: bytes[edit.location.bytes.clamped(to: bytes.indices)], as: UTF8.self)
    let words = [old, edit.text].map { $0.split(whereSeparator: \.isNewline) }
    guard words.allSatisfy({ $0.count <= 1 && ($0.first?.count ?? 0) <= 60 }) else { return title }
    switch (words[0].first, words[1].first) {
    case (let old?, let new?): return "\(title): replace '\(old)' with '\(new)'"
    case (let old?, nil): return "\(title): remove '\(old)'"
    case (nil, let new?): return "\(title): add '\(new)'"
    case (nil, nil): return title
    }
  }

  private func action(
    _ title: String, _ finding: Finding, _ edits: [Finding.Placed], isPreferred: Bool
  ) -> JSONValue {
    var (plain, versioned) = ([JSONValue.Member](), [JSONValue]())
    for (uri, edits) in Dictionary(grouping: edits, by: \.location.uri).sorted(by: { $0.key < $1.key }) {
      let list = JSONValue.array(
        edits.map { .object(["range": $0.location.range, "newText": .string($0.text)]) })
      let version = edits[0].location.version.map(JSONValue.integer) ?? JSONValue.null
      let document = JSONValue.object(["uri": .string(uri), "version": version])
      plain.append(JSONValue.Member(uri, list))
      versioned.append(.object(["textDocument": document, "edits": list]))
    }
    let edit: JSONValue =
      editor.checksVersions
      ? .object(["documentChanges": .array(versioned)]) : .object(["changes": .object(plain)])
    return .object([
      "title": .string(DiagnosticRenderer.harmless(title)), "kind": .string(Self.kind),
      "diagnostics": .array([finding.json]),
      "isPreferred": .bool(isPreferred), "edit": edit,
    ])
  }
}
