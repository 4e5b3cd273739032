internal import Host
internal import SystemdUnits

/// What the other files of a project do to its units when they are installed.
struct ProjectTexts: Sendable {
  private var texts: [OtherText] = []
  private var replaced: Set<String> = []
  /// Those that talk of drop-ins.
  private var ofDropIns: [OtherText] = []
  /// The words of the lines that start units, and of those that enable some.
  private var started: Set<String> = []
  private var enabled: Set<String> = []
  /// Those that begin as a unit does.
  private var fragments: [OtherText] = []

  /// A repository may be a whole home directory, and an editor asks after each change.
  private static let mostEntries: Int = 50_000
  private static let mostBytes: Int = 32 << 20
  private static let largestFile: Int = 256 << 10
  private static let links: [String] = ["SYSTEMD_WANTS", "SYSTEMD_USER_WANTS", ".wants", ".requires"]

  /// What cannot be read answers nothing, so the findings stay.
  init(in top: String, isRecursive: Bool) {
    var open: ArraySlice<String> = [top]
    var (entries, size): (Int, Int) = (0, 0)
    while let directory = open.popFirst(), entries < Self.mostEntries, size < Self.mostBytes {
      for entry in (try? HostFile.list(directory)) ?? [] where !UnitSearch.isOfTools(entry.name) {
        let path: String = directory + "/" + entry.name
        entries += 1
        if entry.kind == .directory, isRecursive { open.append(path) }
        guard entry.kind == .file, UnitName(entry.name) == nil, OtherText.mayBe(entry.name),
          let bytes = try? HostFile.read(path, limit: Self.largestFile), !bytes.prefix(1024).contains(0)
        else { continue }
        size += bytes.count
        add(OtherText(path: path, name: entry.name, text: String(decoding: bytes, as: UTF8.self)), bytes)
      }
    }
  }

  private mutating func add(_ text: OtherText, _ bytes: [UInt8]) {
    texts.append(text)
    // An edit of a setting or of a path is not about a placeholder.
    replaced.formUnion(text.replaced.filter { $0.count > 2 && !$0.hasPrefix("/") && !$0.contains("=") })
    if text.has(".d"), UnitType.allCases.contains(where: { text.has(".\($0.rawValue).d") }) {
      ofDropIns.append(text)
    }
    if (["systemctl", "SYSTEMCTL", "systemd-invoke"] + Self.links).contains(where: text.has(_:)) {
      for line in text.lines { addUnits(in: line) }
    }
    if text.isProgram || text.has("systemctl") && ["start", "restart"].contains(where: text.has(words:)) {
      started.formUnion(text.has(".service") ? text.lines.flatMap(Self.servicesInLiterals) : [])
    }
    if FileContents.hasHeader(bytes), FileContents.startsWithHeader(bytes) { fragments.append(text) }
  }

  private mutating func addUnits(in line: String) {
    let starts: Bool = (["start", "restart"] + Self.links).contains(where: line.has(words:))
    let enables: Bool = line.has(words: "enable")
    guard starts || enables else { return }
    let words: [String] = line.split { " \t\"',;/=()".contains($0) }.map(String.init)
    if enables { enabled.formUnion(words) } else { started.formUnion(words) }
  }

  /// Returns the services that a line has as whole string literals. A program may pass them to systemctl elsewhere.
  private static func servicesInLiterals(of line: String) -> [String] {
    guard line.contains(".service") else { return [] }
    let pieces = line.split(omittingEmptySubsequences: false) { $0 == "\"" || $0 == "'" }.dropFirst()
      .dropLast()
    return pieces.map(String.init).filter { UnitName($0)?.type == .service }
  }

  func have(_ words: String) -> Bool { texts.contains { $0.has(words: words) } }

  /// What the project replaces in a piece of a file. An ordinary word counts only as the start of a path.
  func placeholders(in piece: String, ofFile file: String) -> [String] {
    let words: [String] = replaced.filter { word in
      guard piece.has(words: word), word.contains(where: \.isLetter) else { return false }
      let isOrdinary: Bool =
        word.contains(where: \.isLowercase)
        && word.allSatisfy { $0.isLetter || $0.isNumber || ".- ".contains($0) }
      return !isOrdinary || piece.hasPrefix(word + "/")
    }
    let fillsVariables: Bool = piece.contains("$") && texts.contains { $0.has("envsubst") && $0.has(file) }
    return words + (fillsVariables ? ["$"] : [])
  }

  /// Whether a script, a link or a rule of udev starts a unit. One that a script enables still needs its [Install].
  func start(_ unit: UnitName) -> Bool {
    let names: [String] = [unit.description] + (unit.type == .service ? [unit.withoutType] : [])
    return !started.isDisjoint(with: names) && enabled.isDisjoint(with: names)
  }

  /// Returns the unit among whose drop-ins a command or a playbook's task installs a file.
  ///
  /// - Parameter unit: The unit that the file's own name stands for.
  func owner(ofDropIn file: String, namedLike unit: UnitName) -> UnitName? {
    for step in ofDropIns.filter({ $0.has(file) }).flatMap(\.steps) {
      let words = step.split { " \t\"',;/={}".contains($0) }
      guard words.contains(file[...]) else { continue }
      let owners = words.filter { $0.hasSuffix(".d") }.compactMap { UnitName(String($0.dropLast(2))) }
      if let owner = owners.last(where: { $0.type == unit.type }) { return owner }
    }
    return install(file, asDropInOf: unit) ? unit : nil
  }

  /// Whether a command or a playbook names a file, and in that line or one next to it a drop-in of a unit.
  private func install(_ file: String, asDropInOf unit: UnitName) -> Bool {
    let folder: String = "\(unit).d/"
    return ofDropIns.filter { $0.has(folder) }.map(\.lines).contains { (lines: [String]) -> Bool in
      zip(lines, lines.dropFirst() + [""]).map { "\($0) \($1)" }.contains { (pair: String) -> Bool in
        pair.has(words: folder) && pair.replacing(folder, with: "").has(words: file)
      }
    }
  }

  /// The texts that may become drop-ins of a unit: those that a script writes or installs there, and loose ones beside it.
  func dropIns(of unit: UnitName, in directory: String, beside others: [UnitName]) -> [OtherText] {
    let folder: String = "\(unit).d"
    let installers: [OtherText] = ofDropIns.filter { $0.has(words: folder) }
    return installers
      + fragments.filter { text in
        let home: String = WorkingFolder.parent(of: text.path)
        if let owner = home.split(separator: "/").last.map(String.init), UnitSearch.isPartOfUnit(owner) {
          // One that has a unit beside it belongs to that.
          return owner == folder
            && (text.name.hasSuffix(".conf") || UnitSourceNames.isVariantOfDropIn(text.name))
            && (WorkingFolder.parent(of: home) == directory
              || (try? HostFile.status(String(home.dropLast(2)))) == nil)
        }
        let isForOther: Bool =
          !text.name.has(words: unit.prefix) && others.contains { text.name.has(words: $0.prefix) }
        return home == directory && !isForOther && UnitSourceNames.variant(text.name) == nil
          || installers.contains { $0.has(text.name) }
      }
  }
}
