internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The services that Podman's generator writes, as far as the rules for units need them.
///
/// A service has its Quadlet's source, and the sections for systemd at their offsets. What the generator adds comes after
/// the end of the Quadlet's text.
struct QuadletServices: Sendable {
  /// A line that the generator adds, and the place that it is added for.
  private struct Addition: Sendable {
    let range: Range<Int>
    let origin: Span
    /// Whether the author wrote this dependency, with a Quadlet's name.
    let isWritten: Bool
  }

  /// The services and their drop-ins.
  private(set) var entries: [UnitFolderEntry] = []
  private var files: [SourceID: CompanionFile] = [:]
  private var additions: [SourceID: [Addition]] = [:]

  /// Rules that do not hold: the generator itself enables the service, Podman's manual recommends default.target, and
  /// a file does not show whether the manager of a user reads it.
  private static let void: Set<String> = ["GR035", "GR056", "IN017", "EN013", "SY032"]

  /// - Parameter layer: That of the entries.
  init(_ quadlets: [CompanionFile], among set: CompanionSet, layer: Int) {
    let all: [Quadlet] = quadlets.filter { !$0.isDropIn }.compactMap { Quadlet($0, among: set) }.filter {
      !$0.file.bytes.isEmpty || [.network, .pod, .volume].contains($0.type)
    }
    // A pod starts its containers.
    var members: [String: [UnitName]] = [:]
    for quadlet in all where quadlet.flag("StartWithPod") ?? true {
      guard let pod = quadlet.last("Pod"), let name = quadlet.service, !name.isTemplate else { continue }
      members[String(pod.unquoted), default: []].append(name)
    }
    let refused: Set<SourceID> = Self.refused(of: all, among: set)
    var names: Set<UnitName> = []
    for quadlet in all {
      guard let name = quadlet.service, names.insert(name).inserted else { continue }
      let references: [Quadlet.Reference] = quadlet.references
      for part in quadlet.parts {
        files[part.source] = part
        var text: [UInt8] = Self.linesForSystemd(
          of: part, without: references, replacing: quadlet.replacedSettings)
        if !part.isDropIn { add(to: &text, quadlet, references, members: members[part.name] ?? [], set) }
        var entry = UnitFolderEntry(
          path: name.description + (part.isDropIn ? ".d/" + part.path.name : ""), content: .file(text),
          source: part.source,
          layer: layer, isTemplate: part.text.isTemplate, isBuilt: part.isBuilt)
        entry.isWithheld = refused.contains(part.source)
        entries.append(entry)
      }
    }
  }

  /// The Quadlets that the generator does not write a service for. A comment that ignores a finding says that it does.
  private static func refused(of quadlets: [Quadlet], among set: CompanionSet) -> Set<SourceID> {
    var settings: LintSettings = LintSettings()
    settings.selected = QuadletRules.refusals.map(\.code.description)
    var (refused, lostDirectories): (Set<SourceID>, Set<String>) = ([], [])
    for quadlet in quadlets {
      var findings: Findings = Findings(set, settings, built: quadlet.parts.filter(\.isBuilt).map(\.source))
      for part in quadlet.parts { findings.check(quadlet: part, quadlet.type) }
      guard !findings.all.isEmpty else { continue }
      let codes: [Code] = UnitLint.unsuppressed(findings.all, in: quadlet.parts.map(\.text), settings).map(
        \.code)
      if !codes.isEmpty { refused.insert(quadlet.file.source) }
      if codes.contains(QuadletRules.unreadableLine.code) {
        lostDirectories.insert(quadlet.file.path.directory)
      }
    }
    return refused.union(
      quadlets.map(\.file).filter { lostDirectories.contains($0.path.directory) }.map(\.source))
  }

  /// Everything else is blank, comments too: `HostCompanions` applies those.
  private static func linesForSystemd(
    of file: CompanionFile, without references: [Quadlet.Reference], replacing replaced: [Setting]
  )
    -> [UInt8]
  {
    var text: [UInt8] = file.text.bytes
    func blank(_ range: Range<Int>) {
      for index in range where text[index] != 0x0a { text[index] = 0x20 }
    }
    var isForSystemd: Bool = false
    for element in file.text.elements {
      switch element.kind {
      case .section(let index):
        isForSystemd = ["Unit", "Service", "Install"].contains(file.text.sections[index].name)
        if !isForSystemd { blank(element.range) }
      case .assignment where isForSystemd:
        // An empty line would end a continued value, so a comment in one keeps its mark.
        for line in text[element.range].split(separator: 0x0a).dropFirst() {
          guard let mark = line.firstIndex(where: { $0 > 0x20 }), "#;".utf8.contains(line[mark]) else {
            continue
          }
          blank(mark + 1..<line.endIndex)
        }
      case .comment where isForSystemd && !"#;".utf8.contains(text[element.text.lowerBound]): break
      default: blank(element.range)
      }
    }
    let named: [Quadlet.Reference] = references.filter {
      $0.span.source == file.source && $0.setting.section == "Unit"
    }
    for reference in named { blank(Int(reference.span.start)..<Int(reference.span.end)) }
    for line in named.map(\.setting.line) where text[line.valueRange].allSatisfy({ $0 <= 0x20 || $0 == 0x5c })
    {
      blank(line.keyRange.lowerBound..<line.valueRange.upperBound)
    }
    for setting in replaced where setting.file.source == file.source {
      blank(setting.line.keyRange.lowerBound..<setting.line.valueRange.upperBound)
    }
    return text
  }

  private mutating func add(
    to text: inout [UInt8], _ quadlet: Quadlet, _ references: [Quadlet.Reference], members: [UnitName],
    _ set: CompanionSet
  ) {
    let head: Span = quadlet.file.span(of: quadlet.type.section)
    var added: [Addition] = []
    func add(_ line: String, for origin: Span = head, isWritten: Bool = false) {
      added.append(
        Addition(range: text.count..<text.count + line.utf8.count + 1, origin: origin, isWritten: isWritten))
      text += (line + "\n").utf8
    }
    add("\n\n[Unit]")
    if quadlet.flag("DefaultDependencies", in: "Quadlet") ?? true {
      add("Wants=network-online.target\nAfter=network-online.target")
    }
    let services: [String: UnitName] = Set(references.map(\.name)).reduce(into: [:]) { services, name in
      services[name] = set.quadlet(name, near: quadlet.file).flatMap { Quadlet($0, among: set) }?.service
    }
    for reference in references {
      guard let other = services[reference.name] else { continue }
      for directive in reference.directives {
        add("\(directive)=\(other)", for: reference.span, isWritten: reference.setting.section == "Unit")
      }
    }
    for member in members { add("Wants=\(member)\nBefore=\(member)") }
    // Of the arguments, only their specifiers decide whether systemd loads the service.
    let specifiers: [String] = quadlet.copiedSpecifiers.filter { !$0.file.isTemplate }.flatMap { setting in
      Specifiers.unknown(in: setting.copied, version: .max).prefix(1).map {
        String(decoding: Array(setting.copied.utf8)[$0..<$0 + 2], as: UTF8.self)
      }
    }
    add((["[Service]\nExecStart=/usr/bin/podman"] + specifiers).joined(separator: " "))
    let defaults: KeyValuePairs<String, String> =
      switch quadlet.type {
      case .container, .kube: ["Type": "notify", "NotifyAccess": "all", "KillMode": "mixed"]
      case .pod: ["Type": "forking", "Restart": "on-failure", "PIDFile": "%t/%N.pid"]
      case .build: ["Type": "oneshot"]
      case .artifact, .image, .network, .volume: ["Type": "oneshot", "RemainAfterExit": "yes"]
      }
    let replacedKeys = quadlet.replacedSettings.map(\.key)
    for (key, value) in defaults where quadlet.last(key, in: "Service") == nil || replacedKeys.contains(key) {
      add("\(key)=\(value)")
    }
    additions[quadlet.file.source] = added
  }

  /// A finding of the linter of units with its places in the Quadlets; `nil` if it is about what the generator adds.
  func translated(_ found: Diagnostic) -> Diagnostic? {
    var finding: Diagnostic = found
    if let span = found.span, let file = files[span.source] {
      let isInLine: Bool = addition(at: span)?.isWritten ?? Self.isInSetting(Int(span.start), of: file)
      guard isInLine || found.isPath, !Self.void.contains(found.code.description) else { return nil }
      finding.span = place(of: span)
    }
    for (index, label) in found.related.enumerated() { finding.related[index].span = place(of: label.span) }
    if let fix = found.fix, fix.edits.contains(where: { files[$0.span.source] != nil }) {
      // `--fix` would write the service's text. Only what replaces a part of the author's line fits the Quadlet too.
      let fits: Bool = fix.edits.count == 1 && fix.edits[0].span == finding.span && finding.span == found.span
      finding.fix = fits ? Fix(.unsafe, fix.edits) : nil
    }
    return finding
  }

  private func addition(at span: Span) -> Addition? {
    let added: [Addition] = additions[span.source] ?? []
    let next: Int = added.partitioningIndex { $0.range.upperBound > span.start }
    return next < added.count && added[next].range.contains(Int(span.start)) ? added[next] : nil
  }

  private static func isInSetting(_ offset: Int, of file: CompanionFile) -> Bool {
    let lines: [UnitSource.Assignment] = file.text.assignments
    let next: Int = lines.partitioningIndex { $0.keyRange.lowerBound > offset }
    return next > 0
      && offset <= max(lines[next - 1].keyRange.upperBound, lines[next - 1].valueRange.upperBound)
  }

  private func place(of span: Span) -> Span {
    guard let file = files[span.source] else { return span }
    let end: Int = file.bytes.count
    return addition(at: span)?.origin
      ?? Span(source: span.source, start: min(Int(span.start), end), end: min(Int(span.end), end))
  }
}
