public import Diagnostics
internal import SystemdUnits
internal import UnitLint

/// What may be written in a Quadlet or a file of networkd, and which files it names, for editors.
public struct CompanionWords {
  private let kind: CompanionKind
  private let file: CompanionFile
  private let set: CompanionSet

  /// `nil` for other files. The text may be half typed, so its name decides where it shows nothing.
  ///
  /// - Parameter path: Absolute, and without a template's suffix.
  public init?(path: String, bytes: [UInt8], among set: CompanionSet) {
    let source: SourceID = SourceID(index: .max)
    guard
      let file = CompanionFile(path: path, bytes: bytes, form: .source, source: { source })
        ?? CompanionFile(path: path, bytes: [], form: .source, source: { source })?.rendered(as: bytes),
      ![.tmpfiles, .sysusers].contains(file.kind)
    else { return nil }
    (kind, self.file, self.set) = (file.kind, file, set)
  }

  public var sections: [String] {
    switch kind {
    case .quadlet(let type): type.sections
    case .networkd(let format): netdevSections ?? NetworkCatalogue.standard.sections(of: format)
    case .tmpfiles, .sysusers: []
    }
  }

  private var netdevSections: [String]? {
    file.settings.last { $0.section == "NetDev" && $0.key == "Kind" }.flatMap {
      NetworkCatalogue.standard.kinds[$0.value]
    }
  }

  /// `nil` for a section that is not the program's own, such as [Service] in a Quadlet.
  public func keys(in section: String) -> [String]? {
    guard case .networkd(let format) = kind else { return QuadletCatalogue.keys[section]?.keys.sorted() }
    let all: [String: SampledKey] = NetworkCatalogue.standard.keys(in: section, of: format) ?? [:]
    return all.filter { $0.value.grammar(in: .max)?.shapes.contains(.ignored) == false }.keys.sorted()
  }

  /// The words that a key takes, and the names of the files that it may name.
  public func values(of key: String, in section: String) -> [String] {
    guard case .networkd(let format) = kind else {
      let types: [String: [QuadletType]] = [
        "Image": [.image, .build], "Network": [.network], "Pod": [.pod], "Volume": [.volume],
      ]
      return (types[key] ?? []).flatMap { set.names(of: .quadlet($0)) }
    }
    guard section == "Network", let kinds = NetworkFile.attachments[key] else {
      return NetworkCatalogue.standard.keys(in: section, of: format)?[key]?.grammar(in: .max)?.choices ?? []
    }
    return (set.netdevs ?? [:]).filter { $0.value.contains { kinds.contains($0.kind) } }.keys.sorted()
  }

  /// The manual page that describes the keys.
  public var manual: String {
    if case .networkd(let format) = kind { "systemd.\(format)(5)" } else { "podman-systemd.unit(5)" }
  }

  /// The Quadlet or the .netdev files that the text at an offset names.
  public func sources(namedAt offset: Int) -> [SourceID] {
    if let quadlet = Quadlet(file, among: set) {
      let named: Quadlet.Reference? = quadlet.references.first {
        $0.span.source == file.source && (Int($0.span.start)...Int($0.span.end)).contains(offset)
      }
      return named.flatMap { set.quadlet($0.name, near: file) }.map { [$0.source] } ?? []
    }
    guard let setting = setting(at: offset), kind == .networkd(.network),
      NetworkFile.attachments[setting.key] != nil || setting.section == "Match" && setting.key == "Name"
    else { return [] }
    return UnitWords.plain(setting.value).flatMap { set.netdevs?[$0] ?? [] }.map(\.file.source)
  }

  /// The path in the setting at an offset, if it is that of a file which Podman reads. It starts at the Quadlet's directory.
  public func path(at offset: Int) -> String? {
    let keys: [String] = ["ConfigMap", "EnvironmentFile", "File", "Yaml"]
    return setting(at: offset).flatMap { file.isQuadlet && keys.contains($0.key) ? String($0.unquoted) : nil }
  }

  private func setting(at offset: Int) -> Setting? {
    file.settings.first { ($0.line.valueRange.lowerBound...$0.line.valueRange.upperBound).contains(offset) }
  }
}
