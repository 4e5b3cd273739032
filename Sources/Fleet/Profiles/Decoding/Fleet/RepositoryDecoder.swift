internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads an entry of a fleet's `repositories`.
enum RepositoryDecoder {
  /// Returns a repository with its signing key in ASCII armour, or the error that prevents that.
  ///
  /// - Parameter keyBytes: The contents of the file that the entry's `key` names.
  static func decodeRepository(named name: Sourced<Name>, from tree: YAMLNode, key keyBytes: [UInt8])
    -> Checked<Repository>
  {
    guard let url = tree[RepositoryKeys.url], let suite = tree[RepositoryKeys.suite]?.value else {
      return Checked(nil)
    }
    let components = tree[RepositoryKeys.components].map(\.value)
    let isFlat = suite.hasSuffix("/")
    guard !isFlat || components.isEmpty else {
      let finding = Diagnostic(
        ProfileRules.contradiction, "a flat repository has no components",
        at: tree[written: RepositoryKeys.components]?.span,
        help: "remove components, or the slash at the end of the suite")
      return Checked(nil, Report(finding))
    }
    let key: [String]
    do throws(OpenPGPKeys.Flaw) {
      key = try OpenPGPKeys.armoured(keyBytes)
    } catch {
      let path = tree[written: RepositoryKeys.key]
      let finding = Diagnostic(
        ProfileRules.invalidValue, "\(path?.scalarText ?? "") \(error.rawValue)", at: path?.span,
        help: "save the repository's key there, as `gpg --export` prints it")
      return Checked(nil, Report(finding))
    }
    return Checked(
      Repository(
        name: name, url: url, suite: suite, components: isFlat || !components.isEmpty ? components : ["main"],
        key: key))
  }
}
