internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads an entry of a fleet's `repositories`.
enum RepositoryDecoder {
  static func decodeRepository(named name: Sourced<Name>, from tree: YAMLNode, key bytes: [UInt8]) -> Checked<
    Repository
  > {
    guard let url = tree.text("url"), let suite = tree.text("suite")?.value else { return Checked(nil) }
    let (components, isFlat): ([String], Bool) = (
      tree.list("components") { $0 }.map(\.value), suite.hasSuffix("/")
    )
    guard !isFlat || components.isEmpty else {
      return Checked(
        nil,
        Report(
          Diagnostic(
            ProfileRules.contradiction, "a flat repository has no components", at: tree["components"]?.span,
            help: "remove components, or the slash at the end of the suite")))
    }
    let key: [String]
    do throws(OpenPGPKeys.Flaw) { key = try OpenPGPKeys.armoured(bytes) } catch {
      return Checked(
        nil,
        Report(
          Diagnostic(
            ProfileRules.invalidValue, "\(tree["key"]?.scalarText ?? "") \(error.rawValue)",
            at: tree["key"]?.span,
            help: "save the repository's key there, as `gpg --export` prints it")))
    }
    return Checked(
      Repository(
        name: name, url: url, suite: suite, components: isFlat || !components.isEmpty ? components : ["main"],
        key: key))
  }
}
