internal import Encodings
internal import Profiles

/// The findings that the editor shows, and what brings them up to date.
struct PublishedFindings {
  /// By URI.
  private(set) var shown: [String: [Finding]] = [:]
  private var isStale = false
  /// Whether only previews have followed the latest changes, so that the other nodes are yet to be checked.
  private(set) var isProvisional: Bool = false
  /// The previews of the open profiles of large fleets, by URI.
  private var previews: [String: Preview] = [:]
  /// Texts that were opened, changed or saved since: the editor hears of them even if their findings are the same.
  private var touched: Set<String> = []
  /// Texts that the log has named as not linted.
  private var refused: Set<String> = []

  /// Any file may be read for any other, so all findings are in doubt.
  mutating func doubt(after uri: String? = nil) {
    isStale = true
    if let uri { touched.insert(uri) }
  }

  /// Follows the latest changes, if there are any, and returns what to tell the editor.
  ///
  /// In a large fleet, only the edited texts get new findings. `complete` brings those of the other nodes.
  mutating func update(_ open: OpenDocuments) -> [Message] {
    guard isStale else { return [] }
    let documents = open.all
    let edited = documents.filter { touched.contains($0.uri) && previews[$0.uri] != nil }
    guard !edited.isEmpty, edited.count == touched.count else { return complete(open) { false } }
    var found = shown
    for document in edited {
      let findings =
        previews[document.uri]?.findings(in: Surroundings(of: document, among: documents, open.encoding))
        ?? []
      found[document.uri] = findings.isEmpty ? nil : findings
    }
    isProvisional = true
    return publish(found, of: documents)
  }

  /// Examines all open texts, and returns what to tell the editor.
  ///
  /// - Parameter isInterrupted: Whether the editor has sent more. The findings then stay provisional.
  mutating func complete(_ open: OpenDocuments, isInterrupted: () -> Bool) -> [Message] {
    let documents = open.all
    var (messages, seen) = ([Message](), Set<Finding>())
    var fleets: [String: Examination] = [:]
    var found: [String: [Finding]] = [:]
    var nextPreviews: [String: Preview] = [:]
    refused.formIntersection(documents.map(\.uri))
    for document in documents {
      let around = Surroundings(of: document, among: documents, open.encoding)
      let fleet: String? = if case .profile(_, let fleet)? = document.place.profile { fleet } else { nil }
      let examination = fleet.flatMap { fleets[$0] } ?? Examination(around, isCancelled: isInterrupted)
      guard !isInterrupted() else { return messages }
      if let fleet {
        fleets[fleet] = examination
        nextPreviews[document.uri] = Preview(of: around, after: examination) ?? previews[document.uri]
      }
      if let refusal = examination.refusal, refused.insert(document.uri).inserted {
        messages.append(.log("not linted: " + refusal))
      }
      // A unit's run also reports on its drop-ins, and a fleet's on the one that it uses.
      for finding in examination.findings where seen.insert(finding).inserted {
        found[finding.location.uri, default: []].append(finding)
      }
    }
    (previews, isProvisional) = (nextPreviews, false)
    return messages + publish(found, of: documents)
  }

  private mutating func publish(_ found: [String: [Finding]], of documents: [Document]) -> [Message] {
    var messages: [Message] = []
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
