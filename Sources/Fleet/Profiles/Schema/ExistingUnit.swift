/// The name of a unit that a package or a NixOS module defines, as in `existing-unit` and `replaces`.
enum ExistingUnit {
  static let grammar: ParsedGrammar<String> = ScalarType(
    "a unit such as etcd.service or wg-quick@wg0.service",
    pattern: #"^[A-Za-z0-9_]([A-Za-z0-9:_.@-]|\\x[0-9a-f]{2})*$"#
  ) { name($0) != nil }.parsed(by: name)

  /// With its suffix, which is `.service` where none is written, as for systemctl. A template never runs itself.
  static func name(_ text: String) -> String? {
    let name = Grammar.hasUnitSuffix(text) ? text : text + ".service"
    guard Grammar.isEscapedUnitName(text), let first = text.first, !#"-.:@\"#.contains(first),
      !name.contains("@.")
    else { return nil }
    return name
  }
}
