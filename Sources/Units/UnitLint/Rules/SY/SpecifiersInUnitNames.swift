import Diagnostics
import SystemdUnits
import UnitGraphs

/// Finds the cases of SY018 in which a valid specifier spoils the name of a unit.
enum SpecifiersInUnitNames {
  /// The specifiers that stand for a directory or a file. systemd does not expand them in a unit's name.
  private static let pathLetters: String = "CDEdhLsStTVyY"
  private static let kindsWithNames: [DirectiveKind] = [.units, .unit, .service, .slice, .sockets]
  /// The directives that have no effect unless the unit that they name exists.
  private static let keysOfExistingUnits: [SettingKey] = [.wantedBy, .requiredBy, .upheldBy, .unit, .service]

  static func findings(in item: SettingCase) -> [Diagnostic] {
    let setting = item.setting
    if setting.key == .wherePath { return findingInMountPoint(of: item).map { [$0] } ?? [] }
    guard let kind = setting.kind, kindsWithNames.contains(kind), !hasPlaceholders(item) else { return [] }
    return UnitWords.split(setting.value, .names).words.compactMap { word in
      let bytes = Array(word.text.utf8)
      let letters = Specifiers.offsets(in: word.text).map { bytes[$0 + 1] }
      let version = item.context.settings.systemdVersion
      // The main check of SY018 reports unknown letters.
      guard let first = letters.first, letters.allSatisfy({ Specifiers.isKnown($0, version: version) }) else {
        return nil
      }
      let pathLetter = letters.first(where: pathLetters.utf8.contains)
      let specifier = "%" + String(Unicode.Scalar(pathLetter ?? first))
      let meant = unitMeant(by: word.text, in: item)
      if pathLetter != nil {
        return item.atValue(
          UnknownSpecifier.rule, "systemd does not expand \(specifier) in the name of a unit", word.range,
          help: meant.map { "did you mean \($0)?" } ?? "write the name without \(specifier)")
      }
      guard let meant, let key = setting.key, keysOfExistingUnits.contains(key) else { return nil }
      return item.atValue(
        UnknownSpecifier.rule, "\(specifier) is a specifier, so this does not name \(meant)", word.range,
        help: "write \(meant)")
    }
  }

  private static func hasPlaceholders(_ item: SettingCase) -> Bool {
    guard let source = item.fragment.source else { return false }
    return item.context.placeholders.areIn(item.setting.name, item.setting.value, of: source)
  }

  /// The name of a mount must match its path, which a stray specifier makes longer.
  private static func findingInMountPoint(of item: SettingCase) -> Diagnostic? {
    let (path, name) = (item.setting.value, item.unit.name)
    guard Specifiers.unknown(in: path, version: item.context.settings.systemdVersion).isEmpty,
      let meant = textsWithoutStraySpecifier(path).first(where: {
        UnitName(path: $0, type: name.type) == name
      })
    else { return nil }
    return item.atValue(
      UnknownSpecifier.rule, "with its specifier, the path cannot match the name \(name)",
      help: "write \(meant)")
  }

  /// Returns the existing unit whose name follows a stray specifier, as in `%multi-user.target`.
  private static func unitMeant(by word: String, in item: SettingCase) -> UnitName? {
    guard word.first == "%" else { return nil }
    return textsWithoutStraySpecifier(word).compactMap { UnitName($0) }.first { name in
      // In `%i.service` and `%H-a.service`, the specifier is there on purpose.
      name.prefix.count > 2 && name.prefix.first?.isLetter == true
        && (item.context.set.index(of: name.description) != nil || item.context.stock.has(name))
    }
  }

  /// Returns a text without the `%` of its only specifier, and without the whole specifier if that is never empty.
  private static func textsWithoutStraySpecifier(_ text: String) -> [String] {
    let offsets = Specifiers.offsets(in: text)
    guard offsets.count == 1 else { return [] }
    let lengths = Specifiers.sample(of: text) == nil ? [1] : [1, 2]
    return lengths.map { length in
      var bytes = Array(text.utf8)
      bytes.removeSubrange(offsets[0]..<offsets[0] + length)
      return String(decoding: bytes, as: UTF8.self)
    }
  }
}
