/// A source of packages for apt, besides the distribution's.
public struct Repository: Sendable {
  public var name: Sourced<Name>
  public var url: Sourced<String>
  public var suite: String
  /// None for a flat repository.
  public var components: [String]
  /// The lines of the OpenPGP key that signs it, in ASCII armour.
  public var key: [String]

  public init(name: Sourced<Name>, url: Sourced<String>, suite: String, components: [String], key: [String]) {
    (self.name, self.url, self.suite, self.components, self.key) = (name, url, suite, components, key)
  }

  /// Where a node has it.
  public var path: String { "/etc/apt/sources.list.d/imagegen-\(name.value).sources" }

  /// sources.list(5). The key is part of it, and so signs nothing else.
  public var lines: [String] {
    ["Types: deb", "URIs: \(url.value)", "Suites: \(suite)"]
      + (components.isEmpty ? [] : ["Components: " + components.joined(separator: " ")]) + ["Signed-By:"]
      + key.map { " " + ($0.isEmpty ? "." : $0) }
  }
}
