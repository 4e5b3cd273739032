internal import Diagnostics
internal import Encodings
internal import SystemdUnits
internal import UnitLint

extension Findings {
  mutating func check(quadlet file: CompanionFile, _ type: QuadletType) {
    if file.bytes.hasByteOrderMark {
      add(
        QuadletRules.unreadableLine, "the file starts with a byte order mark",
        at: file.text.span(0..<file.bytes.byteOrderMarkLength), help: "save it as UTF-8 without one")
    }
    checkSyntax(of: file, QuadletRules.unreadableLine)
    let meant: Set<String> = checkNames(in: file, type)
    guard let quadlet = Quadlet(set.owner(of: file) ?? file, among: set) else { return }
    checkReferences(of: quadlet)
    checkValues(of: quadlet)
    checkSpecifiers(of: quadlet)
    // What a lone drop-in lacks may be in its Quadlet. An empty file masks another.
    guard !quadlet.file.isDropIn, !quadlet.file.bytes.isEmpty, quadlet.parts.allSatisfy(\.isComplete) else {
      return
    }
    checkVariables(of: quadlet)
    if !meant.contains("[\(type.section)]") { checkNeeds(of: quadlet, misspelt: meant) }
  }

  /// Returns what unknown sections and keys were meant to be.
  private mutating func checkNames(in file: CompanionFile, _ type: QuadletType) -> Set<String> {
    var misspelt: Set<String> = []
    for section in file.text.sections
    where !type.sections.contains(section.name) && !section.name.hasPrefix("X-")
      && !isOpen(name: section.name, in: file)
    {
      let meant: String? = Suggestion.nearest(to: section.name, in: type.sections).map { "[\($0)]" }
      if let meant { misspelt.insert(meant) }
      add(
        QuadletRules.unknownSection, "unknown section [\(section.name)] in a .\(type) file",
        at: file.text.span(section.text),
        help: QuadletType(rawValue: section.name.lowercased()).map { "move the section to a .\($0) file" }
          ?? "remove the section, or rename it to [X-…]", meant: meant)
    }
    for setting in file.settings {
      guard let section = setting.section, type.sections.contains(section),
        let keys = QuadletCatalogue.keys[section],
        keys[setting.key] == nil, !isOpen(name: setting.key, in: file),
        !(file.text.isPartial && setting.key.hasPrefix("-"))
      else { continue }
      let home: UnitSection? = [UnitSection.unit, .service, .install].first { section in
        DirectiveCatalogue.standard.directives(named: setting.key).contains { $0.sections.contains(section) }
      }
      let meant: String? =
        home == nil ? Self.key(meantBy: setting.key, in: section, among: keys.keys.sorted()) : nil
      if let meant { misspelt.insert(meant) }
      add(
        QuadletRules.unknownKey, "unknown key \(setting.key)= in [\(section)]", at: setting.keySpan,
        help: home.map { "move it to [\($0.rawValue)]" }
          ?? "remove the line, or pass podman's option with PodmanArgs=", meant: meant)
    }
    return misspelt
  }

  /// Besides slips, people write the words of Compose: `Name` for `ContainerName`, and `Ports` for `PublishPort`.
  private static func key(meantBy word: String, in section: String, among keys: [String]) -> String? {
    let singular: Substring = word.dropLast(word.hasSuffix("s") ? 1 : 0)
    let longer: [String] = keys.filter { singular.count > 2 && $0.hasSuffix(singular) }
    return keys.first { $0 == section + word } ?? Suggestion.nearest(to: word, in: keys)
      ?? longer.min { $0.count < $1.count }
  }

  private mutating func checkReferences(of quadlet: Quadlet) {
    for reference in quadlet.references
    where set.quadlet(reference.name, near: quadlet.file) == nil
      && !isOpen(reference.setting.value, in: reference.setting.file)
      && !settings.isInOtherText("/" + reference.name)
    {
      add(
        QuadletRules.missingQuadlet, "the Quadlet \(reference.name) does not exist", at: reference.span,
        help: "create it, or correct the name",
        meant: Suggestion.nearest(
          to: String(reference.name.dropLast(reference.type.rawValue.count + 1)),
          in: set.names(of: .quadlet(reference.type)).map {
            String($0.dropLast(reference.type.rawValue.count + 1))
          }
        ).map { "\($0).\(reference.type)" })
    }
  }

  private mutating func checkValues(of quadlet: Quadlet) {
    for key in ["User", "Group", "DynamicUser"] {
      guard let setting = quadlet.last(key, in: "Service") else { continue }
      add(
        QuadletRules.serviceUser, "Podman does not support \(key)= in [Service]", at: setting.keySpan,
        help:
          "install the Quadlet in the user's ~/.config/containers/systemd, or set the container's user in [Container]"
      )
    }
    if quadlet.type == .container || quadlet.type == .kube {
      choose(quadlet.last("Type", in: "Service"), from: ["notify", "oneshot"])
      choose(
        quadlet.settings.last { $0.key == "KillMode" && $0.section == "Service" },
        from: ["mixed", "control-group"])
    }
    choose(quadlet.last("RemapUsers"), from: ["auto", "keep-id"] + (quadlet.type == .kube ? [] : ["manual"]))
    if quadlet.type == .kube, let setting = quadlet.last("SetWorkingDirectory"),
      !["yaml", "unit"].contains(setting.unquoted.lowercased())
    {
      invalid(setting, help: "write yaml or unit")
    }
    if quadlet.type == .kube, let first = quadlet.all("Yaml").first {
      let files: [UnitWords.Word] = quadlet.all("Yaml").flatMap { UnitWords.split($0.value, .command).words }
      if files.isEmpty { invalid(first, help: "close the quote, or remove it") }
      if files.count > 1, let place = quadlet.last("SetWorkingDirectory"),
        place.unquoted.lowercased() == "yaml"
      {
        invalid(place, help: "write unit, or name only one file in Yaml=")
      }
    }
    guard quadlet.type == .container else { return }
    if let pod = quadlet.last("Pod"), !pod.unquoted.hasSuffix(".pod") {
      invalid(pod, help: "name the pod's Quadlet, as in NAME.pod")
    }
    // The generator looks only at the end.
    for port in quadlet.all("ExposeHostPort") {
      let number: Substring = port.value.dropLast(
        ["/tcp", "/udp"].contains(where: port.value.hasSuffix) ? 4 : 0)
      if number.last?.isNumber != true {
        invalid(port, help: "write a port or a range, as in 80 or 50-59/udp")
      }
    }
    for mount in quadlet.all("Mount") {
      checkMount(mount)
    }
  }

  /// Each word is a mount of its own.
  private mutating func checkMount(_ mount: Setting) {
    for word in UnitWords.split(mount.value, .command).words {
      let options: [Substring] = word.text.split(separator: ",")
      let types: [Substring] = options.filter { $0.hasPrefix("type=") }
      let needsSource: Bool = types.allSatisfy {
        ["volume", "bind", "glob", "image", "artifact"].contains($0.dropFirst(5))
      }
      if needsSource, !options.contains(where: { $0.hasPrefix("source=") || $0.hasPrefix("src=") }) {
        return invalid(mount, help: "write type=TYPE,source=SOURCE,destination=PATH")
      }
    }
  }

  private mutating func choose(_ setting: Setting?, from words: [String]) {
    guard let setting, !words.contains(String(setting.unquoted)) else { return }
    invalid(setting, help: "write " + words.joined(separator: " or "))
  }

  private mutating func invalid(_ setting: Setting, help: String) {
    guard !isOpen(setting.value, in: setting.file) else { return }
    add(
      QuadletRules.invalidValue, "a Quadlet's \(setting.key)= does not take \(setting.value.quoted)",
      at: setting.valueSpan, help: help)
  }

  private mutating func checkSpecifiers(of quadlet: Quadlet) {
    for setting in quadlet.copiedSpecifiers {
      let value: String = setting.file.isTemplate ? TemplateLines.masked(setting.copied) : setting.copied
      for offset in UnknownSpecifier.offsets(in: value, settings) {
        let text: String = String(decoding: Array(value.utf8)[offset..<offset + 2], as: UTF8.self)
        add(
          UnknownSpecifier.rule,
          "\(text) is not a specifier, and Podman copies it into the service's command",
          at: setting.span(offset..<offset + 2), help: "write %\(text) for the literal text")
      }
    }
  }

  /// systemd replaces a word that starts with `$` by the variable that all the rest names (systemd.service(5)).
  private mutating func checkVariables(of quadlet: Quadlet) {
    let hasFile: Bool = quadlet.last("EnvironmentFile", in: "Service") != nil
    let assigned: [String] =
      (quadlet.all("Environment", in: "Service") + quadlet.all("PassEnvironment", in: "Service"))
      .flatMap { UnitWords.split($0.value, .command).words.map { String($0.text.prefix { $0 != "=" }) } }
    let defined: Set<String> = Set(
      assigned + ["HOME", "USER", "LOGNAME", "SHELL", "PATH", "LANG", "MAINPID", "INVOCATION_ID"])
    let uses: [String: QuadletCatalogue.Use] = QuadletCatalogue.keys[quadlet.type.section] ?? [:]
    let used: Set<String> = Set(quadlet.settings.filter { $0.value.contains("$") }.map(\.key))
    for setting in used.sorted().filter({ uses[$0]?.place ?? .inside != .inside }).flatMap({ quadlet.all($0) }
    )
    where !isOpen(setting.value, in: setting.file) {
      let words: [(text: String, range: Range<Int>)] =
        uses[setting.key]?.place == .words
        ? UnitWords.split(setting.value, .command).words.map { ($0.text, $0.range) }
        : [(setting.value, 0..<setting.value.utf8.count)]
      for (word, range) in words where word.hasPrefix("$") && !word.hasPrefix("${") && !word.hasPrefix("$$") {
        let name: Substring = word.dropFirst().prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        let isWhole: Bool = name.count + 1 == word.count
        // The manager has variables of its own, such as XDG_RUNTIME_DIR and STATE_DIRECTORY.
        if isWhole,
          hasFile || defined.contains(String(name)) || name.hasPrefix("XDG_") || name.hasSuffix("_DIRECTORY")
        {
          continue
        }
        add(
          QuadletRules.droppedWord, "systemd drops \(word.quoted) from podman's command line",
          at: setting.span(range),
          help: name == "HOME"
            ? "write %h for the home directory"
            : isWhole || name.isEmpty
              ? "set the variable in [Service], or write $$ to pass the dollar sign on"
              : "write ${\(name)} for a variable of [Service], or $$ to pass the dollar sign on")
      }
    }
  }

  private mutating func checkNeeds(of quadlet: Quadlet, misspelt: Set<String>) {
    let (file, section) = (quadlet.file, quadlet.type.section)
    func has(_ key: String) -> Bool { quadlet.last(key) != nil || misspelt.contains(key) }
    let hasDirectory: Bool =
      has("SetWorkingDirectory") || quadlet.last("WorkingDirectory", in: "Service") != nil
    let isOfImage: Bool = quadlet.last("Driver")?.unquoted == "image"
    // A key, and the key that needs it.
    var needs: [(key: String, by: String?)] = [("RemapUsers", "RemapUid"), ("RemapUsers", "RemapGid")]
    switch quadlet.type {
    case .container: needs += [("User", "Group")] + (has("Rootfs") ? [] : [("Image", nil)])
    case .artifact: needs = [("Artifact", nil)]
    case .image: needs = [("Image", nil)]
    case .kube: needs += [("Yaml", nil)]
    case .network: needs = [("Subnet", "Gateway"), ("Subnet", "IPRange")]
    case .volume: needs = isOfImage ? [("Image", "Driver")] : [("Device", "Type"), ("Device", "Options")]
    case .pod: break
    case .build:
      let place: Substring = quadlet.last("File")?.unquoted ?? "/"
      let isRelative: Bool =
        !["/", "%", "http", "git://", "github.com/"].contains(where: place.hasPrefix)
        && !isOpen(String(place), in: file)
      needs =
        [("ImageTag", nil)]
        + (hasDirectory ? [] : isRelative ? [("SetWorkingDirectory", "File")] : [("File", nil)])
    }
    for (key, other) in needs where !has(key) {
      if let other, let setting = quadlet.last(other) {
        add(
          QuadletRules.missingKey, "\(other)= needs \(key)=", at: setting.keySpan,
          help: "add \(key)= to [\(section)]")
      } else if other == nil {
        add(
          QuadletRules.missingKey, "\(file.name) has no \(key)=", at: file.span(of: section),
          help: "add \(key)= to [\(section)]")
      }
    }
    for (key, other) in [("Image", "Rootfs"), ("ReloadCmd", "ReloadSignal")] where quadlet.type == .container
    {
      guard quadlet.last(key) != nil, let setting = quadlet.last(other) else { continue }
      add(
        QuadletRules.missingKey, "\(other)= and \(key)= exclude each other", at: setting.keySpan,
        help: "remove one of them")
    }
  }
}
