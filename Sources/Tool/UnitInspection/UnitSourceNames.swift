internal import Host
internal import SystemdUnits
internal import UnitLint

/// The units that files of a repository become although they have other names: templates and variants such as
/// `web.service.in` and `web.service.debian`, and what a Debian package installs.
struct UnitSourceNames {
  /// What a file is the source of.
  struct Variant {
    let unit: UnitName
    /// Whether a build makes the unit of it, rather than somebody who chooses one of several.
    let isBuilt: Bool
  }

  /// Names of files that systemd reads as they are.
  static let asInstalled = UnitSourceNames(packages: [])

  private static let built: Set = [
    "in", "template", "tmpl", "tpl", "gotmpl", "cmake", "m4", "j2", "jinja", "jinja2", "erb", "epp",
    "mustache", "mako", "tftpl", "ftl", "hbs", "ejs", "eex", "tt", "ctmpl", "tera", "twig", "liquid",
  ]
  /// Copies of editors and package managers, and what an administrator switched off.
  private static let copies: Set = [
    "backup", "bak", "disabled", "off", "old", "orig", "pacnew", "pacsave", "rej", "rpmnew", "rpmorig",
    "rpmsave",
    "save", "swo", "swp", "tmp", "txt", "unused",
  ]

  /// Files that debhelper(7) reads for one package.
  private static let packaging: Set = [
    "default", "dirs", "docs", "init", "install", "links", "logrotate", "maintscript", "manpages", "postinst",
    "postrm",
    "preinst", "prerm", "tmpfiles",
  ]

  /// The packages that a directory `debian` describes, the longest name first.
  private let packages: [String]

  private init(packages: [String]) { self.packages = packages }

  /// Reads what a directory says of the names in it. One that describes Debian packages has files of theirs, such as
  /// `PACKAGE.install`; its list of packages may itself be made by a build.
  init(in directory: String) {
    let name = directory.split(separator: "/").last ?? ""
    guard name.hasPrefix("debian"), let entries = try? HostFile.list(directory) else {
      self = .asInstalled
      return
    }
    var packages = Set<String>()
    for entry in entries {
      guard let dot = entry.name.lastIndex(of: "."), dot != entry.name.startIndex,
        Self.packaging.contains(String(entry.name[entry.name.index(after: dot)...]))
      else { continue }
      packages.insert(String(entry.name[..<dot]))
    }
    let key = Array("Package:".utf8)
    let control = (try? HostFile.read(directory + "/control", limit: 1 << 20)) ?? []
    for line in control.split(separator: 0x0a) where line.starts(with: key) {
      packages.insert(
        String(
          decoding: line.dropFirst(key.count).filter { $0 != 0x20 && $0 != 0x09 && $0 != 0x0d }, as: UTF8.self
        ))
    }
    packages.remove("")
    self.init(packages: packages.sorted { ($1.utf8.count, $0) < ($0.utf8.count, $1) })
  }

  static func hasTemplateSuffix(_ file: String) -> Bool {
    file.split(separator: ".").dropFirst().contains { built.contains(String($0)) }
  }

  /// `web.service` for `web.service##hostname.box`, which yadm links to that name on the hosts that it is for.
  static func withoutConditions(_ path: String) -> String {
    guard path.utf8.contains(UInt8(ascii: "#")) else { return path }
    let start: String.Index = path.lastIndex(of: "/") ?? path.startIndex
    return path[start...].firstRange(of: "##").map { String(path[..<$0.lowerBound]) } ?? path
  }

  /// `web.container` for `web.container.j2`.
  static func withoutTemplateSuffixes(_ path: String) -> String {
    var rest: Substring = withoutConditions(path)[...]
    while let dot = rest.lastIndex(of: "."), built.contains(String(rest[dot...].dropFirst())) {
      rest = rest[..<dot]
    }
    return String(rest)
  }

  /// What to lint a file as that was named, although its name is not one that systemd reads: a temporary file of
  /// `systemctl edit`, such as `.#override.conf0123456789abcdef`, or any other that starts as a unit does.
  static func name(ofNameless place: String) -> String? {
    let parts: [String] = place.split(separator: "/").suffix(2).map(String.init)
    guard let file = parts.last, UnitName(file) == nil else { return nil }
    let folder: String = UnitSearch.isPartOfUnit(parts[0]) ? parts[0] + "/" : ""
    if file.hasPrefix(".#"), file.count > 18, file.suffix(16).allSatisfy(\.isHexDigit) {
      return folder + file.dropFirst(2).dropLast(16)
    }
    guard folder.isEmpty, !endsLikeUnit(file), let bytes = try? HostFile.read(place, limit: 1 << 20),
      FileContents.startsUnit(bytes), CompanionReader.kind(ofFile: place) == nil
    else { return nil }
    let installed = withoutTemplateSuffixes(file)
    if let owner = UnitName.resembled(by: file) {
      guard variant(file) == nil, UnreadFileAdvice.isDropIn(file, for: owner, containing: bytes) else {
        return nil
      }
      return "\(owner).d/" + (installed.hasSuffix(".conf") ? installed : "override.conf")
    }
    let unit: String = FileContents.unitName(for: bytes)
    return installed.hasSuffix(".conf") ? unit + ".d/" + installed : unit
  }

  /// Whether a name ends like a unit's. One that systemd refuses is worth a finding.
  static func endsLikeUnit(_ name: String) -> Bool {
    name.contains(".") && UnitType(rawValue: String(name.split(separator: ".").last ?? "")) != nil
  }

  /// The name under which a file is installed: `debian/PACKAGE.NAME.service` becomes `NAME.service`
  /// (dh_installsystemd(1), "FILES").
  func installed(_ file: String) -> String {
    for package in packages where file.hasPrefix(package + ".") {
      let rest = String(file.dropFirst(package.count + 1))
      if UnitName(rest) != nil { return rest }
    }
    return file
  }

  /// Whether a file in a directory of drop-ins is one, or becomes one.
  static func isDropIn(_ file: String) -> Bool { file.hasSuffix(".conf") || dropIn(ofTemplate: file) != nil }

  /// Whether a name goes on behind a drop-in's, as `limits.conf#PACKAGE` and `limits.conf.debian` do, and is not a copy's.
  static func isVariantOfDropIn(_ file: String) -> Bool {
    guard !file.hasSuffix(".conf"), let end = file.firstRange(of: ".conf")?.upperBound else { return false }
    return "#.".contains(file[end])
      && !file[end...].split(separator: ".").map(String.init).contains(where: isCopy)
  }

  private static func isCopy(_ suffix: String) -> Bool {
    copies.contains(suffix) || suffix.hasPrefix("dpkg-") || suffix.hasPrefix("ucf-")
  }

  /// The drop-in that a build makes of a template such as `override.conf.j2`; `nil` for other files.
  static func dropIn(ofTemplate file: String) -> String? {
    guard let dot = file.lastIndex(of: "."), built.contains(String(file[dot...].dropFirst())),
      file[..<dot].hasSuffix(".conf")
    else { return nil }
    return String(file[..<dot])
  }

  /// What a file becomes whose name goes on behind a unit's; `nil` for units, copies of units and everything else.
  static func variant(_ file: String) -> Variant? {
    guard UnitName(file) == nil, !file.hasSuffix("~") else { return nil }
    if file.utf8.contains(UInt8(ascii: "#")), let unit = UnitName(withoutConditions(file)) {
      return Variant(unit: unit, isBuilt: false)
    }
    let parts = file.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    guard let type = parts.indices.dropFirst().last(where: { UnitType(rawValue: parts[$0]) != nil }),
      let unit = UnitName(parts[...type].joined(separator: "."))
    else { return nil }
    let rest = parts[(type + 1)...]
    // One that ends so is a drop-in for a unit, or the settings of its program.
    guard !rest.isEmpty, !rest.contains(where: isCopy),
      !rest.contains(where: ["conf", "d", "override"].contains)
    else {
      return nil
    }
    return Variant(unit: unit, isBuilt: rest.contains(where: built.contains))
  }
}
