internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// Accounts and paths that are nearly those of sysusers.d and tmpfiles.d. Any other may come with another package.
extension Findings {
  /// Among more names, each is like another.
  private static let mostNames: Int = 4_096

  mutating func check(_ unit: LoadedUnit) {
    // With the accounts of a root, SE007 is certain.
    if settings.files.accounts == nil {
      let keys: [SettingKey] =
        (unit.flag(.dynamicUser, false) ? [] : [.user, .group]) + [.supplementaryGroups]
      for key in keys {
        for (name, span) in words(of: key, in: unit) {
          checkSpelling(ofAccount: name, isGroup: key != .user, at: span, unit: unit.name.description)
        }
      }
    }
    for (word, span) in words(of: .readWritePaths, in: unit) {
      checkSpelling(ofPath: word, at: span, in: unit)
    }
  }

  mutating func checkSpelling(
    ofAccount name: String, isGroup: Bool, at span: Span, canFix: Bool = true, unit: String? = nil
  ) {
    let known: [String: Span] = isGroup ? set.groups : set.users
    guard known[name] == nil, known.count <= Self.mostNames,
      let (meant, place) = known.filter({ NameLikeness.isMisspelt(name, for: $0.key) }).min(by: {
        $0.key < $1.key
      })
    else { return }
    add(
      SysusersRules.misspeltAccount,
      "sysusers.d creates the \(isGroup ? "group" : "user") \(meant), not \(name)", at: span,
      help: "did you mean \(meant)?", meant: canFix ? meant : nil,
      related: [Label("created here", at: place)], unit: unit)
  }

  private mutating func checkSpelling(ofPath word: String, at span: Span, in unit: LoadedUnit) {
    guard !set.paths.isEmpty else { return }
    let marks: Substring = word.prefix { $0 == "-" || $0 == "+" }
    let parts: [Substring] = word.dropFirst(marks.count).split(separator: "/")
    let path: String = "/" + parts.joined(separator: "/")
    guard set.paths[path] == nil, set.paths.count <= Self.mostNames else { return }
    // A root shows what exists, and SE010 reports what does not; only /run is empty until the boot.
    switch settings.files.paths[path] {
    case .found?: return
    case .missing? where marks.isEmpty && parts.first != "run": return
    default: break
    }
    let own: [SettingKey] = [
      .stateDirectory, .runtimeDirectory, .cacheDirectory, .logsDirectory, .configurationDirectory,
    ]
    guard !own.flatMap(unit.values).flatMap(UnitWords.plain).contains(where: { path.hasSuffix("/" + $0) })
    else { return }
    let near = set.paths.filter { other, _ in
      let others = other.pieces(at: "/")
      let pairs = zip(parts, others).filter { $0 != $1 }
      return others.count == parts.count && pairs.count == 1
        && NameLikeness.isMisspelt(String(pairs[0].0), for: String(pairs[0].1))
    }
    guard let (meant, place) = near.min(by: { $0.key < $1.key }) else { return }
    add(
      TmpfilesRules.misspeltPath, "tmpfiles.d creates \(meant), not \(path)", at: span, help: "",
      meant: marks + meant,
      related: [Label("created here", at: place)], unit: unit.name.description)
  }

  /// The words of a directive that neither a build nor systemd fills in.
  private func words(of key: SettingKey, in unit: LoadedUnit) -> [(String, Span)] {
    let indices: [Int] =
      key == .user || key == .group ? unit.indices(of: key).suffix(1) : unit.indices(of: key)
    return indices.flatMap { index -> [(String, Span)] in
      let (setting, fragment) = (unit.settings[index], unit.fragment(of: index))
      guard let text = fragment.source, !placeholders.isIn(value: setting.value, of: text) else { return [] }
      return UnitWords.split(setting.value, .paths).words.compactMap { word in
        word.text.contains("%") ? nil : fragment.span(setting, word.range).map { (word.text, $0) }
      }
    }
  }
}
