internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import YAMLSources

/// One file of a fleet, read and held against the schema.
struct ProfileDocument {
  /// What is in it; `nil` when that cannot be said.
  var tree: YAMLNode?
  /// Whether every key and value is what it should be. What is made of a file that is not whole is not
  /// checked any further: most of what would be found there follows from what was found already.
  var isWhole: Bool
  /// The digest of its bytes; `nil` when they cannot be read.
  var digest: SHA256Digest?
  var report: Report
  /// What `salvage` has left out.
  var damage: [Damage] = []

  /// Reads a file, parses it and holds it against its schema; a file is named like what it declares.
  static func read(
    _ path: String, kind: DocumentKind, name: Name?, source: SourceID, reading: ProfileReading
  ) -> ProfileDocument {
    var document = read(
      path, unsaved: nil, kind: kind, name: name, source: source, reading: reading)
    guard reading == .salvaging, document.report.hasErrors else { return document }
    let directory: Substring = WorkingFolder().absolute(path).split(separator: "/").dropLast().last ?? ""
    document.salvage(
      try? HostFile.read(path, limit: ProfileLimits.fileBytes), kind: kind,
      name: name?.description ?? String(directory),
      source: source)
    return document
  }

  private static func read(
    _ path: String, unsaved: [UInt8]?, kind: DocumentKind, name: Name?, source: SourceID,
    reading: ProfileReading
  ) -> ProfileDocument {
    do throws(HostError) {
      let bytes: [UInt8] =
        if let unsaved { unsaved } else { try HostFile.read(path, limit: ProfileLimits.fileBytes) }
      var document = parse(bytes, kind: kind, source: source, reading: reading)
      document.digest = SHA256.digest(of: bytes)
      if let tree = document.tree, let name { document.take(nameReport(tree, kind: kind, file: name)) }
      return document
    } catch {
      let point = Span(source: source, start: 0, end: 0)
      let finding =
        error.isLackOfSpace
        ? Diagnostic(
          ProfileRules.tooMany, "the file is larger than \(ProfileLimits.fileBytes) bytes", at: point,
          help: "check that this is the right file")
        : Diagnostic(
          ProfileRules.unreadable,
          HostError(operation: error.operation, path: "the file", errno: error.errno).message, at: point)
      return ProfileDocument(tree: nil, isWhole: false, digest: nil, report: Report(finding))
    }
  }

  /// Parses a file's bytes and holds them against the schema of its kind.
  static func parse(
    _ bytes: [UInt8], kind: DocumentKind, source: SourceID, reading: ProfileReading = .strict
  ) -> ProfileDocument {
    let parsed = YAMLDocument.parse(bytes, source: source)
    var document = ProfileDocument(
      tree: parsed.value, isWhole: !parsed.report.hasErrors, digest: nil, report: parsed.report)
    guard var tree = parsed.value else { return document }
    var hasName = true
    if case .mapping(let entries) = tree.content, let finding = wrongKind(entries, kind, at: tree.span) {
      document.take(Report(finding.diagnostic))
      hasName = false
      if finding.isOther {
        document.tree = nil
        return document
      }
    }
    var validation = SchemaValidation(isComposed: kind.isComposed, source: bytes)
    validation.validate(tree, as: kind.schema, key: kind.rawValue)
    tree = validation.canonicalForms.applied(to: tree)
    document.tree = tree
    if !kind.isComposed, hasName { validation.report.merge(Completeness.report(on: tree, as: kind.schema)) }
    let content = reading.weigh(
      ContentScan.report(
        on: tree))
    // A placeholder says it all: of course it is no address.
    let placeholders = content.diagnostics.filter { $0.code == ContentRules.placeholder.code }
    let said = Set((placeholders + document.report.diagnostics).compactMap(\.span))
    for finding in validation.report.diagnostics where !(finding.span.map(said.contains) ?? false) {
      document.report.add(finding)
    }
    document.isWhole = document.isWhole && hasName && !validation.report.hasErrors && !content.hasErrors
    document.report.merge(content)
    return document
  }

  private mutating func take(_ findings: Report) {
    report.merge(findings)
    isWhole = isWhole && !findings.hasErrors
  }

  /// What is said of a file without its kind's own key, and whether it is of another kind altogether.
  private static func wrongKind(
    _ entries: [YAMLEntry], _ kind: DocumentKind, at span: Span
  ) -> (diagnostic: Diagnostic, isOther: Bool)? {
    let keys = entries.map(\.key)
    let known = kind.schema.fields.map(\.name)
    // A key that is nearly the one is reported as unknown, with the right one.
    let isMisspelt = keys.contains {
      !known.contains($0) && Suggestion.nearest(to: $0, in: known) == kind.rawValue
    }
    guard !keys.contains(kind.rawValue), !isMisspelt else { return nil }
    let other = DocumentKind.allCases.first { keys.contains($0.rawValue) }
    let help = other.map { other in
      "move it " + (other.folder.map { "to \($0)/" } ?? "up one directory, as fleet.yaml")
        + ": this is a \(other.rawValue) file"
    }
    let finding = Diagnostic(
      ProfileRules.wrongKind, "a \(kind.rawValue) file needs the key \(kind.rawValue)", at: span,
      help: help ?? "add `\(kind.rawValue):` as the first key")
    return (finding, other != nil)
  }

  /// Whether a file is named like what it declares.
  private static func nameReport(_ tree: YAMLNode, kind: DocumentKind, file: Name) -> Report {
    guard let declared = tree.member(named: kind.rawValue), let text = declared.scalarText, Name(text) != nil,
      text != file.description
    else { return Report() }
    return Report(
      Diagnostic(
        ProfileRules.fileName, "the file is named \(file).yaml but declares \(text)", at: declared.span,
        help: "rename one of them"))
  }
}

extension ProfileDocument {
  /// Reads a node's file.
  static func read(_ file: ProfileSet.NodeFile) -> ProfileDocument {
    file.unsaved == nil
      ? read(
        file.path, kind: .node, name: file.name, source: file.source, reading: file.reading)
      : read(
        file.path, unsaved: file.unsaved, kind: .node, name: file.name, source: file.source,
        reading: file.reading)
  }
}
