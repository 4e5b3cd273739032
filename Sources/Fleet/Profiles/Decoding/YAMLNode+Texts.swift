internal import FleetModel
internal import YAMLSources

extension YAMLNode {
  /// The texts of a node that is either a single value or a list of them, each with its position.
  var sourcedTexts: [Sourced<String>] { sourcedText.map { [$0] } ?? elements.compactMap(\.sourcedText) }
}
