public import Diagnostics
internal import Digests

/// A value in a configuration file or an environment, after all references are replaced.
public enum ConfigurationValue: Sendable {
  case text(Sourced<String>)
  case integer(Sourced<Int>)
  /// A decimal fraction, with the digits as written.
  case fraction(Sourced<String>)
  case boolean(Sourced<Bool>)
  case list([ConfigurationValue], Origin)
  /// In the order written.
  case table([(key: Sourced<String>, value: ConfigurationValue)], Origin)
}

/// A configuration file of a service.
public struct ConfigurationFile: Sendable {
  /// What is in it.
  public enum Content: Sendable {
    /// TOML 1.0; the value is a table.
    case toml(ConfigurationValue)
    /// JSON (RFC 8259).
    case json(ConfigurationValue)
    /// YAML, with the values that JSON has.
    case yaml(ConfigurationValue)
    /// Lines `NAME=value` for EnvironmentFile=.
    case environment([EnvironmentEntry])
    /// This text.
    case text(Sourced<String>)
  }

  /// `config`: how the command names it.
  public var name: Sourced<Name>
  /// Where it is on the node.
  public var path: Sourced<TargetPath>
  /// What is in it.
  public var content: Content
  /// Its permissions.
  public var mode: Sourced<FileMode>
  /// Its owner.
  public var owner: Sourced<AccountName>
  /// Its group, or `nil` for that of its owner.
  public var group: Sourced<AccountName>?

  /// Whether a change restarts a service that reloads for others.
  public var restarts: Bool = false
  /// The command that the node runs as root when it gets the file, and after each change. It is empty if there is none.
  public var afterChange: [String] = []
  /// Whether the profile says that a program reads it on NixOS.
  public var isReadOnNixOS: Bool = false
  /// The secrets for which the content has markers.
  public var secrets: [Secret] = []
  /// Beginnings of the lines that belong to the daemon.
  public var keep: [Sourced<String>] = []

  /// A secret's place in a file.
  public struct Secret: Hashable, Sendable {
    /// Where the node has the secret's own file.
    public let path: TargetPath
    /// Whether that is a line whose end is not part of the value.
    public let isLine: Bool
    public let encoding: SecretVariable.Encoding

    public init(path: TargetPath, isLine: Bool, encoding: SecretVariable.Encoding) {
      (self.path, self.isLine, self.encoding) = (path, isLine, encoding)
    }

    /// What stands for it in the content. Every format quotes a text with spaces, and escapes none of these characters.
    public var marker: String {
      "<secret \(SHA256.digest(of: Array("\(encoding.rawValue) \(path)".utf8)).description.prefix(32))>"
    }
  }

  /// Whether the node makes it, from a recipe that the release has in its place.
  public var isMadeOnNode: Bool { !secrets.isEmpty || !keep.isEmpty }

  /// Makes a file.
  public init(
    name: Sourced<Name>, path: Sourced<TargetPath>, content: Content, mode: Sourced<FileMode>,
    owner: Sourced<AccountName>
  ) {
    self.name = name
    self.path = path
    self.content = content
    self.mode = mode
    self.owner = owner
  }
}

/// A variable.
public struct EnvironmentEntry: Sendable {
  /// Its name.
  public var name: Sourced<VariableName>
  /// Its value.
  public var value: Sourced<String>
  /// Whether the profile states that a `$` in the value is meant for the program.
  public var isLiteral: Bool

  /// Makes a variable.
  public init(name: Sourced<VariableName>, value: Sourced<String>, isLiteral: Bool = false) {
    self.name = name
    self.value = value
    self.isLiteral = isLiteral
  }
}

/// Variables in a file of their own: `/opt/unibus/cluster.env`.
public struct EnvironmentFile: Sendable {
  /// Where it is on the node.
  public var path: Sourced<TargetPath>
  /// In the order written.
  public var entries: [EnvironmentEntry]
  /// Its permissions.
  public var mode: Sourced<FileMode>
  /// Its owner.
  public var owner: Sourced<AccountName>

  /// Makes a file.
  public init(
    path: Sourced<TargetPath>, entries: [EnvironmentEntry], mode: Sourced<FileMode>,
    owner: Sourced<AccountName>
  ) {
    self.path = path
    self.entries = entries
    self.mode = mode
    self.owner = owner
  }
}
