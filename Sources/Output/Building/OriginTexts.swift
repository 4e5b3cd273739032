internal import DiagnosticRendering
internal import Diagnostics
internal import Pipeline
internal import Profiles

/// How manifests name the profile line that a file came from: path in the fleet's directory, and line. Paths of the
/// machine are not part of it, so that results are the same wherever the profiles are.
struct OriginTexts: Sendable {
  @Indirect private var profiles: ProfileSet
  private let registry: SourceRegistry
  private var texts: [SourceID: (name: String, text: SourceText?)] = [:]

  /// Reads what all nodes of a fleet share; a node's own file is added where it is built.
  init(_ profiles: ProfileSet, registry: SourceRegistry) {
    self.profiles = profiles
    self.registry = registry
    for input in profiles.digests { texts[input.source] = text(of: input.source) }
  }

  /// With a file read that many origins name.
  func adding(_ source: SourceID) -> OriginTexts {
    var copy = self
    copy.texts[source] = text(of: source)
    return copy
  }

  func text(_ origin: Origin) -> String {
    switch origin {
    case .standard(let name): return "default " + name
    case .profile(let span):
      // A node's file may name an address of another node: that one is read for it.
      guard let file = texts[span.source] ?? text(of: span.source) else { return "profile" }
      guard let text = file.text else { return file.name }
      return "\(file.name):\(text.position(of: Int(span.start)).line)"
    }
  }

  /// The same for a line of the fleet's; `nil` for one of another fleet.
  func place(_ span: Span) -> String? {
    texts[span.source] == nil && place(of: span.source) == nil ? nil : text(.profile(span))
  }

  private func place(of source: SourceID) -> (relative: String, path: String)? {
    registry.path(of: source).flatMap(profiles.place)
  }

  /// The file was read a moment ago: if it is gone now, the manifest names no line.
  private func text(of source: SourceID) -> (name: String, text: SourceText?)? {
    place(of: source).map { file in (file.relative, SourceFile.bytes(file.path).map { SourceText($0) }) }
  }
}
