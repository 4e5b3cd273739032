internal import Diagnostics
internal import SystemdUnits

/// The types of Quadlet (podman-systemd.unit(5)), by suffix.
public enum QuadletType: String, CaseIterable, Sendable {
  case artifact, build, container, image, kube, network, pod, volume

  /// The type of a name such as `web.container`.
  init?(of name: some StringProtocol) {
    guard let dot = name.lastIndex(of: "."), dot != name.startIndex else { return nil }
    self.init(rawValue: String(name[dot...].dropFirst()))
  }

  var section: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }

  /// With those that the generator passes on to systemd.
  var sections: [String] { [section, "Quadlet", "Unit", "Service", "Install"] }
}

/// The files of systemd-networkd, and udev's for network interfaces, by suffix.
public enum NetworkFormat: String, CaseIterable, Sendable {
  case network, netdev, link

  var program: String { self == .link ? "udev" : "systemd-networkd" }
}

/// What a file beside units is.
public enum CompanionKind: Hashable, Sendable {
  case quadlet(QuadletType)
  case networkd(NetworkFormat)
  case tmpfiles
  case sysusers
}

/// What a path says of a file.
struct CompanionName {
  let name: String
  /// For a drop-in, its directory's name without `.d`.
  private(set) var owner: String?
  /// Where the file is, or its directory of drop-ins.
  private(set) var directory: String
  /// Two for `.network`, none for most files.
  private(set) var kinds: [CompanionKind] = []
  /// The kind that a program reads at this path.
  private(set) var installedKind: CompanionKind?

  init(_ path: String) {
    var folders: [String] = path.pieces(at: "/").map(String.init)
    name = folders.popLast() ?? ""
    let parts = name.pieces(at: ".", omitEmpty: false)
    var suffix = parts.dropFirst().last.map(String.init) ?? ""
    if suffix == "conf", let type = folders.last.flatMap(Self.type(ofDropIns:)) {
      owner = String(folders.removeLast().dropLast(2))
      suffix = type
    }
    directory = folders.joined(separator: "/")
    // Editors and package managers leave hidden copies, which no program reads.
    guard !name.hasPrefix(".") else { return }
    let quadlet: CompanionKind? = QuadletType(rawValue: suffix).map { .quadlet($0) }
    let network: CompanionKind? = NetworkFormat(rawValue: suffix).map { .networkd($0) }
    if let network, folders.suffix(2) == ["systemd", "network"] {
      (kinds, installedKind) = ([network], network)
    } else if quadlet != nil || network != nil {
      kinds = [network, quadlet].compactMap(\.self)
      if folders.firstRange(of: ["containers", "systemd"]) != nil { installedKind = quadlet }
    } else {
      takeColumns(in: folders.last ?? "", suffix: suffix)
    }
  }

  /// The suffix of the files whose drop-ins a directory has: `web.container.d`, and `container.d` for all.
  static func type(ofDropIns folder: String) -> String? {
    let parts: [Substring] = folder.split(separator: ".")
    guard parts.count > 1, parts.last == "d", case let type = String(parts[parts.count - 2]) else {
      return nil
    }
    return QuadletType(rawValue: type) != nil || parts.count > 2 && NetworkFormat(rawValue: type) != nil
      ? type : nil
  }

  /// Projects call these files `tmpfiles.d/web.conf`, `web.tmpfiles`, `web-tmpfiles.conf` or `debian/tmpfiles`.
  private mutating func takeColumns(in folder: String, suffix: String) {
    let formats: [(CompanionKind, [Substring])] = [
      (.tmpfiles, ["tmpfiles", "tmpfile", "tmpfilesd"]), (.sysusers, ["sysusers", "sysusersd"]),
    ]
    for (kind, names) in formats
    where suffix == "conf" && ["", "user-"].contains(where: { folder == "\($0)\(names[0]).d" }) {
      (kinds, installedKind) = ([kind], kind)
      return
    }
    let words = Self.words(in: name)
    for (kind, names) in formats {
      let isNamed: Bool =
        suffix == "conf"
        ? (words + Self.words(in: folder)).contains(where: names.contains)
        : words.dropLast(suffix == "d" ? 1 : 0).last.map(names.contains) == true
      if isNamed { kinds.append(kind) }
    }
  }

  private static func words(in name: String) -> [Substring] {
    name.utf8.split(whereSeparator: ".-_".utf8.contains).map(Substring.init)
  }

  /// The kind that a text confirms. Perl has `.pod` files too, Meson `meson.build` and ld `.link`.
  func kind(of text: UnitSource) -> CompanionKind? {
    if [.tmpfiles, .sysusers].contains(installedKind) { return installedKind }
    // Podman takes an empty volume, network or pod, and to the other programs an empty file masks another.
    if text.elements.allSatisfy({ $0.kind == .blank || $0.kind == .comment }), !text.isPartial {
      return kinds.last
    }
    if kinds == [.networkd(.network), .quadlet(.network)] { return Self.network(text) }
    return kinds.first { kind in
      switch kind {
      case .quadlet(let type): Self.has(type.sections, text, afterProse: ![.build, .pod].contains(type))
      case .networkd: Self.has(Self.networkSections, text)
      case .tmpfiles, .sysusers: ColumnLine.areMost(of: text, like: kind)
      }
    }
  }

  /// Whether a text has one of the sections, however it is spelt.
  ///
  /// - Parameter afterProse: Whether other lines than settings may precede it, as they do in a manual that shows one.
  private static func has(_ sections: [String], _ text: UnitSource, afterProse: Bool = true) -> Bool {
    let start: Int = text.sections.first?.text.lowerBound ?? 0
    if !afterProse,
      text.elements.contains(where: { $0.kind == .stray(.missingEquals) && $0.text.lowerBound < start })
    {
      return false
    }
    return text.sections.contains { Suggestion.nearest(to: $0.name, in: sections) != nil }
  }

  /// Of all formats, because a file may have the wrong suffix.
  private static let networkSections: [String] = NetworkFormat.allCases.flatMap {
    NetworkCatalogue.standard.sections(of: $0)
  }

  /// Both programs have a section [Network], and networkd needs another one.
  private static func network(_ text: UnitSource) -> CompanionKind? {
    if has(QuadletType.network.sections.filter { $0 != "Network" }, text) { return .quadlet(.network) }
    if has(networkSections.filter { $0 != "Network" }, text) { return .networkd(.network) }
    guard has(["Network"], text) else { return nil }
    let keys: [String] = text.assignments.map(\.key)
    let ofPodman: Int = keys.count { QuadletCatalogue.keys["Network"]?[$0] != nil }
    let ofNetworkd: Int = keys.count {
      NetworkCatalogue.standard.keys(in: "Network", of: .network)?[$0] != nil
    }
    return ofNetworkd > ofPodman ? .networkd(.network) : .quadlet(.network)
  }
}
