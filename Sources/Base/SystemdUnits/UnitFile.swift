public import Diagnostics

/// A unit file as the generator makes it: sections and directives in order, each directive with the
/// reason it is there.
public struct UnitFile: Sendable {
  /// A line `Key=value`.
  public struct Directive: Sendable {
    /// For example `ExecStart`.
    public var key: String
    /// The value as it stands in the file, quoted and escaped already.
    public var value: String
    /// Why.
    public var origin: Origin
    /// The lint rule that does not apply to this line. The file says so in a comment above it.
    public var ignoredRule: Code?

    /// Makes a directive.
    public init(_ key: String, _ value: String, _ origin: Origin) {
      self.key = key
      self.value = value
      self.origin = origin
    }
  }

  /// A section with its directives.
  public struct Section: Sendable {
    /// `Unit`, `Service`, `Install`.
    public var name: String
    /// In order; list directives have a line for each element.
    public var directives: [Directive]

    /// Makes a section.
    public init(_ name: String, _ directives: [Directive] = []) {
      self.name = name
      self.directives = directives
    }
  }

  /// The file's name: `chainfire.service`.
  public var name: String
  /// Comment lines at the top, without `#`.
  public var comments: [String]
  /// In order.
  public var sections: [Section]

  /// Makes a unit.
  public init(name: String, comments: [String] = [], sections: [Section]) {
    self.name = name
    self.comments = comments
    self.sections = sections
  }

  /// The directives of a section; empty when there is none.
  public func directives(in section: String) -> [Directive] {
    let named = sections.filter { $0.name == section }
    return named.count == 1 ? named[0].directives : named.flatMap(\.directives)
  }

  /// All values of a directive, in order.
  public func values(_ key: String, in section: String) -> [String] {
    var values: [String] = []
    for one in sections where one.name == section {
      for index in one.directives.indices where one.directives[index].key.utf8.count == key.utf8.count {
        if one.directives[index].key == key { values.append(one.directives[index].value) }
      }
    }
    return values
  }

  /// The file's text.
  public var text: String {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(2_048)
    for comment in comments { bytes += (comment.isEmpty ? "#\n" : "# \(comment)\n").utf8 }
    for section in sections where !section.directives.isEmpty {
      if !bytes.isEmpty { bytes.append(10) }
      bytes += "[\(section.name)]\n".utf8
      for directive in section.directives {
        if let rule = directive.ignoredRule { bytes += "# imagegen: ignore[\(rule)]\n".utf8 }
        bytes.append(text: directive.key)
        bytes.append(UInt8(ascii: "="))
        bytes.append(text: directive.value)
        bytes.append(10)
      }
    }
    return bytes.isEmpty ? "\n" : String(decoding: bytes, as: UTF8.self)
  }
}
