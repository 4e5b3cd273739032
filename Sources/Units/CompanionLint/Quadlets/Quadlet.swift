internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

enum QuadletCatalogue {
  /// How a value gets into the generated command.
  struct Use: Sendable {
    enum Place: Sendable { case inside, word, words }

    let place: Place
    /// How many of the key's last values the command has as they are.
    let copies: Int
  }

  /// By section and key.
  static let keys: [String: [String: Use]] = Dictionary(
    uniqueKeysWithValues: tableRows(QuadletTable.keys).map { row in
      let keys: [(String, Use)] = row.dropFirst().map { word in
        let place: Use.Place = word.contains("+") ? .word : word.contains("*") ? .words : .inside
        let copies: Int = word.hasSuffix("%%") ? .max : word.hasSuffix("%") ? 1 : 0
        return (String(word.prefix { !"+*%".contains($0) }), Use(place: place, copies: copies))
      }
      return (row[0], Dictionary(uniqueKeysWithValues: keys))
    })
}

/// A Quadlet with its drop-ins, as the generator reads it.
struct Quadlet {
  /// The name of another Quadlet in a value.
  struct Reference {
    let setting: Setting
    let name: String
    let type: QuadletType
    let span: Span
    /// The directives that name the other's service in this one's.
    let directives: [String]
  }

  /// In these directives of [Unit], the generator replaces names of Quadlets by those of their services.
  private static let dependencies: Set<String> = [
    "After", "Before", "BindsTo", "Conflicts", "OnFailure", "OnSuccess", "PartOf", "PropagatesReloadTo",
    "PropagatesStopTo", "ReloadPropagatedFrom", "Requires", "Requisite", "StopPropagatedFrom", "Upholds",
    "Wants",
  ]

  let type: QuadletType
  /// The file first.
  let parts: [CompanionFile]
  let settings: [Setting]

  var file: CompanionFile { parts[0] }

  /// `nil` for other kinds of file.
  init?(_ file: CompanionFile, among set: CompanionSet) {
    guard case .quadlet(let type) = file.kind else { return nil }
    (self.type, parts) = (type, set.parts(of: file))
    settings = parts.flatMap(\.settings)
  }

  /// The settings of a key since the last empty one; in Podman's section unless another is named.
  func all(_ key: String, in section: String? = nil) -> [Setting] {
    let own: [Setting] = settings.filter { $0.key == key && $0.section == section ?? type.section }
    return Array(own[(own.lastIndex { $0.value.isEmpty }.map { $0 + 1 } ?? 0)...])
  }

  func last(_ key: String, in section: String? = nil) -> Setting? { all(key, in: section).last }

  func flag(_ key: String, in section: String? = nil) -> Bool? {
    last(key, in: section).map { ValueReading.boolean(String($0.unquoted)) ?? false }
  }

  var service: UnitName? {
    if let own = last("ServiceName") { return UnitName(own.unquoted + ".service") }
    let stem: Substring = file.name.dropLast(type.rawValue.count + 1)
    let ending: String = type == .container || type == .kube ? "" : "-" + type.rawValue
    return UnitName(stem.hasSuffix("@") ? "\(stem.dropLast())\(ending)@.service" : "\(stem)\(ending).service")
  }

  /// The settings in [Service] that the generator replaces with its own, so that systemd never reads them.
  var replacedSettings: [Setting] {
    let serviceType = last("Type", in: "Service")?.unquoted ?? "notify"
    let keys =
      switch type {
      case .container, .kube: serviceType == "notify" ? ["Type", "NotifyAccess"] : []
      case .pod: ["Type", "Restart", "PIDFile"]
      case .artifact, .build, .image, .network, .volume: [String]()
      }
    return keys.compactMap { last($0, in: "Service") }
  }

  /// The settings with a `%` that the generator copies into the command.
  var copiedSpecifiers: [Setting] {
    let uses: [String: QuadletCatalogue.Use] = QuadletCatalogue.keys[type.section] ?? [:]
    return Set(settings.filter { $0.value.contains("%") }.map(\.key)).sorted()
      .flatMap { all($0).suffix(uses[$0]?.copies ?? 0) }.filter { $0.value.contains("%") }
  }

  var references: [Reference] {
    var found: [Reference] = []
    func add(
      _ setting: Setting, _ name: Substring, _ types: [QuadletType],
      _ directives: [String] = ["Requires", "After"]
    ) {
      guard let type = QuadletType(of: name), types.contains(type) else { return }
      found.append(
        Reference(
          setting: setting, name: String(name), type: type, span: setting.span(of: name, in: name.base),
          directives: directives))
    }
    for setting in settings where setting.section == "Unit" && Self.dependencies.contains(setting.key) {
      for word in setting.value.split(whereSeparator: \.isWhitespace) {
        // The generator takes the quotes off a name that it replaces.
        let isQuoted: Bool =
          word.count > 2 && word.first == word.last && "\"'".contains(word[word.startIndex])
        let name: Substring = isQuoted ? word.dropFirst().dropLast() : word
        guard let type = QuadletType(of: name) else { continue }
        found.append(
          Reference(
            setting: setting, name: String(name), type: type, span: setting.span(of: word, in: word.base),
            directives: [setting.key]))
      }
    }
    if type == .container || type == .volume && last("Driver")?.unquoted == "image", let image = last("Image")
    {
      add(image, image.unquoted, [.image, .build])
    }
    if type == .container, let pod = last("Pod") { add(pod, pod.unquoted, [.pod], ["BindsTo", "After"]) }
    for setting in all("Network") {
      add(setting, setting.value.prefix { $0 != ":" }, [.network, .container])
    }
    // Paths start with a slash or a dot.
    func addSource(_ setting: Setting, _ name: Substring) {
      if !name.hasPrefix("/"), !name.hasPrefix(".") { add(setting, name, [.volume, .image, .artifact]) }
    }
    for setting in all("Volume") where setting.value.contains(":") {
      addSource(setting, setting.value.prefix { $0 != ":" })
    }
    for setting in all("Mount") {
      for option in setting.value.split(whereSeparator: { $0 == "," || $0 == " " }) {
        for name in ["source=", "src="] where option.hasPrefix(name) {
          addSource(setting, option.dropFirst(name.count))
        }
      }
    }
    return found
  }
}

extension Setting {
  /// As the command has it: the generator writes capabilities in small letters.
  var copied: String {
    key.hasSuffix("Capability") && value.allSatisfy(\.isASCII) ? value.lowercased() : value
  }

  /// The generator takes double quotes off a single value.
  var unquoted: Substring {
    value.count > 1 && value.hasPrefix("\"") && value.hasSuffix("\"")
      ? value.dropFirst().dropLast() : value[...]
  }
}
