internal import Encodings
internal import Profiles

/// The findings that the editor shows, and what brings them up to date.
struct PublishedFindings {
  /// By URI.
  private(set) var shown: [String: [Finding]] = [:]
  private var isStale = false
  /// Texts that were opened, changed or saved since: the editor hears of them even if their findings are the same.
  private var touched: Set<String> = []
  /// Texts that the log has named as not linted.
  private var refused: Set<String> = []

  /// Any file may be read for any other, so all findings are in doubt.
  mutating func doubt(after uri: String? = nil) {
    isStale = true
    if let uri { touched.insert(uri) }
  }

  /// Examines all open texts, if anything has changed, and returns what to tell the editor.
  mutating func update(_ open: OpenDocuments) -> [Message] {
    guard isStale else { return [] }
    let documents = open.all
    var (messages, fleets, seen) = ([Message](), Set<String>(), Set<Finding>())
    var found: [String: [Finding]] = [:]
    refused.formIntersection(documents.map(\.uri))
    for document in documents {
      if case .profile(_, let fleet)? = document.place.profile, !fleets.insert(fleet).inserted { continue }
      let examination = Examination(Surroundings(of: document, among: documents, open.encoding))
      if let refusal = examination.refusal, refused.insert(document.uri).inserted {
        messages.append(.log("not linted: " + refusal))
      }
      // A unit's run also reports on its drop-ins, and a fleet's on the one that it uses.
      for finding in examination.findings where seen.insert(finding).inserted {
        found[finding.location.uri, default: []].append(finding)
      }
    }
    let changed = Set(shown.keys).union(found.keys).filter { shown[$0] != found[$0] }.union(touched).sorted()
    // Clear first: the editor may take two spellings of a URI for one file.
    for uri in changed.filter({ found[$0] == nil }) + changed.filter({ found[$0] != nil }) {
      let version = documents.first { $0.uri == uri }?.version
      let parameters = JSONValue.object([
        "uri": .string(uri), "version": version.map(JSONValue.integer),
        "diagnostics": .array((found[uri] ?? []).map(\.json)),
      ])
      messages.append(.notification(method: "textDocument/publishDiagnostics", parameters: parameters))
    }
    (shown, isStale, touched) = (found, false, [])
    return messages
  }
}
