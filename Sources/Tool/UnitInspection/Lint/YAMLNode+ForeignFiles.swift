internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import YAMLSources

/// Access to the YAML of other programs, such as playbooks.
extension YAMLNode {
  /// Returns the documents of a file. One that cannot be read or parsed has none, as its own program reports that.
  static func documents(inForeignFile path: String, containing word: String) -> [YAMLNode] {
    guard let bytes = try? HostFile.read(path, limit: YAMLLimits.standard.bytes),
      String(decoding: bytes, as: UTF8.self).utf8.contains(run: word.utf8)
    else {
      return []
    }
    return ForeignYAML.documents(in: bytes, source: SourceID(index: 0)) ?? []
  }

  var members: [String: YAMLNode] {
    Dictionary(entries.map { ($0.key, $0.value) }) { _, last in last }
  }
}
