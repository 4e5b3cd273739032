internal import FleetModel

/// What an engine leaves out of an image's context because of `.dockerignore`.
public struct ContextFilter {
  private var rules: [(pattern: PathPattern, isException: Bool)] = []

  public init(of context: SourceFiles, dockerfile: String) throws(ShippingFlaw) {
    let lists: [ScannedFile] = [dockerfile + ".dockerignore", ".containerignore", ".dockerignore"].compactMap
    { name in
      context.files.first { $0.file.name == name }
    }
    let text: String = String(decoding: try lists.first?.start(ShippingRules.missing) ?? [], as: UTF8.self)
    for line in text.split(whereSeparator: \.isNewline) where !line.hasPrefix("#") {
      let rule: String = line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
      let parts: [Substring] = rule.trimmingPrefix("!").split(separator: "/").filter { $0 != "." }
      // A pattern starts at the top of the context, and includes all below what it names.
      guard !parts.isEmpty, let pattern = PathPattern(parts.joined(separator: "/") + "/**") else { continue }
      rules.append((pattern, rule.hasPrefix("!")))
    }
  }

  public func admits(_ name: String) -> Bool { rules.last { $0.pattern.matches(name) }?.isException ?? true }
}
