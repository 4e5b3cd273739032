public import Diagnostics
internal import SystemdUnits

/// A Quadlet, or a file of networkd, tmpfiles.d or sysusers.d; or a drop-in of one.
public struct CompanionFile: Sendable {
  /// How far a file is from what its program reads.
  public enum Form: Sendable {
    /// It is where its program reads it.
    case installed
    /// It is in a project, and may have placeholders.
    case source
    /// It has a template's suffix, such as `.in`.
    case built
  }

  public let kind: CompanionKind
  public let bytes: [UInt8]
  public let isBuilt: Bool
  let path: CompanionName
  /// Its sections and settings. Of files with columns, only its comments and the lines for a build count.
  let text: UnitSource
  /// Whether all of its settings are known: a build adds none, and none is in a line that cannot be read.
  let isComplete: Bool

  public var source: SourceID { text.source }
  /// Its name once it is installed, with that of its directory for a drop-in.
  public var name: String { (path.owner.map { $0 + ".d/" } ?? "") + path.name }
  public var isQuadlet: Bool { if case .quadlet = kind { true } else { false } }
  public var isTemplate: Bool { text.isTemplate }
  var isDropIn: Bool { path.owner != nil }

  /// `nil` for a file of another kind.
  ///
  /// - Parameters:
  ///   - path: Absolute, because directories may tell the kind; without a template's suffix.
  ///   - source: Called only for a file of these kinds.
  public init?(path: String, bytes: [UInt8], form: Form, source: () -> SourceID) {
    let name: CompanionName = CompanionName(path)
    guard !name.kinds.isEmpty else { return nil }
    let isTemplate: Bool = form == .built || form == .source && TemplateText.isTemplate(bytes)
    let found: CompanionKind? =
      form == .installed
      ? name.installedKind
      : name.kind(of: UnitSource(bytes, source: SourceID(index: 0), isTemplate: isTemplate))
    guard let found else { return nil }
    self.init(found, bytes, name, source: source(), isTemplate: isTemplate, isBuilt: form == .built)
  }

  private init(
    _ found: CompanionKind, _ bytes: [UInt8], _ name: CompanionName, source: SourceID, isTemplate: Bool,
    isBuilt: Bool
  ) {
    let read: [UInt8] = if case .quadlet = found { Self.continuedAsByPodman(bytes) } else { bytes }
    let text: UnitSource = UnitSource(read, source: source, isTemplate: isTemplate)
    (kind, self.bytes, self.isBuilt, self.path, self.text) = (found, bytes, isBuilt, name, text)
    isComplete =
      !text.isPartial && !text.elements.contains { if case .stray = $0.kind { true } else { false } }
  }

  /// One of the texts that a template may become.
  func rendered(as bytes: [UInt8]) -> CompanionFile {
    CompanionFile(kind, bytes, path, source: source, isTemplate: true, isBuilt: true)
  }

  /// Whether a file is worth reading.
  public static func mayBe(_ path: String) -> Bool { !CompanionName(path).kinds.isEmpty }

  /// Whether a directory's name is that of drop-ins, such as `web.container.d`.
  public static func hasDropIns(_ directory: String) -> Bool {
    directory.hasSuffix(".d")
      && directory.split(separator: "/").last.flatMap { CompanionName.type(ofDropIns: String($0)) } != nil
  }

  /// Podman continues a line although blanks or empty lines follow its backslash. Every setting keeps its offset.
  private static func continuedAsByPodman(_ original: [UInt8]) -> [UInt8] {
    var bytes: [UInt8] = original
    var isContinued: Bool = false
    for line in original.split(separator: 0x0a, omittingEmptySubsequences: false) {
      guard let last = line.lastIndex(where: { $0 > 0x20 }) else {
        for index in line.startIndex..<min(line.endIndex + 1, bytes.count) where isContinued {
          bytes[index] = 0x20
        }
        continue
      }
      if line.first(where: { $0 > 0x20 }).map("#;".utf8.contains) == true { continue }
      isContinued = line[last] == UInt8(ascii: "\\")
      guard isContinued else { continue }
      for index in last..<line.endIndex { bytes[index] = 0x20 }
      bytes[line.endIndex - 1] = UInt8(ascii: "\\")
    }
    return bytes
  }
}

/// A setting, and the file that has it.
struct Setting {
  let file: CompanionFile
  let line: UnitSource.Assignment

  var key: String { line.key }
  var value: String { line.value }
  var section: String? { line.section.map { file.text.sections[$0].name } }
  var keySpan: Span { file.text.span(line.keyRange) }
  var valueSpan: Span { file.text.span(line.valueRange) }

  /// The place of a part of `value`.
  func span(of part: Substring, in whole: String) -> Span {
    let start: Int = whole.utf8.distance(from: whole.startIndex, to: part.startIndex)
    return span(start..<start + part.utf8.count)
  }

  func span(_ range: Range<Int>) -> Span {
    guard !range.isEmpty else { return valueSpan }
    return Span(
      source: file.source, start: line.fileOffset(ofValue: range.lowerBound),
      end: line.fileOffset(ofValue: range.upperBound - 1) + 1)
  }
}

extension CompanionFile {
  var settings: [Setting] { text.assignments.map { Setting(file: self, line: $0) } }

  /// Where a finding about the file as a whole points: to a section, or else to the first.
  func span(of section: String) -> Span {
    text.span((text.sections.first { $0.name == section } ?? text.sections.first)?.text ?? 0..<0)
  }
}
