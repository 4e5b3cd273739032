import Diagnostics
import FleetModel

/// Finds the value in a node's profiles that has put non-ASCII text into its manifest.
enum NonASCIIText {
  /// Returns the error for a manifest with such text, at the health check that contains it if there is one.
  static func diagnostic(for node: Node) -> Diagnostic {
    let probes = node.services.flatMap { [$0.health.live, $0.health.ready, $0.health.leader] }.compactMap(
      \.self)
    let name = node.name.value.description
    guard let (text, help) = probes.lazy.compactMap(firstText).first else {
      return Diagnostic(
        BundleRules.content, "bundle of \(name): the manifest contains non-ASCII text", at: node.name.span,
        help: "use only ASCII in the names of the node's units, accounts, mounts and state directories",
        node: name)
    }
    return Diagnostic(
      BundleRules.content,
      "the health check contains \"\(text.value)\", but a bundle's manifest takes only ASCII",
      at: text.span ?? node.name.span, help: help, node: name)
  }

  private static func firstText(in probe: Health.Probe) -> (text: Sourced<String>, help: String)? {
    switch probe.kind {
    case .tcp, .dns: return nil
    case .command(let words):
      return words.first { !isASCII($0.value) }.map {
        ($0, "move this text into a script or a file under `files`, and let the command use that")
      }
    case .http(_, _, let fields, let body):
      if let body, !isASCII(body) {
        return (
          Sourced(body, probe.origin),
          "remove `body`, so that the status decides, or ask a page that answers in ASCII"
        )
      }
      return fields.first { !isASCII($0.value) }.map {
        (
          Sourced($0.value, probe.origin),
          "remove `\($0.key)` from `json`, or expect a field whose value is ASCII"
        )
      }
    }
  }

  private static func isASCII(_ text: String) -> Bool { text.unicodeScalars.allSatisfy(\.isASCII) }
}
