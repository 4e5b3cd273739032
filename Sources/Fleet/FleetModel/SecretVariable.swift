/// A variable that contains the value of a declared secret. The model knows how it is put together, never the value.
public struct SecretVariable: Hashable, Sendable {
  /// How the secret is written.
  public enum Encoding: String, CaseIterable, Sendable {
    case unchanged = "none"
    /// Every byte but the unreserved characters of RFC 3986 as `%XX`.
    case url
  }

  /// A piece of the variable's value.
  public enum Part: Hashable, Sendable {
    case text(String)
    case secret(Encoding)
  }

  /// Linux starts no program with a longer `NAME=VALUE` (MAX_ARG_STRLEN, less the final NUL).
  public static let limit = 128 * 1024 - 1

  public var name: VariableName
  /// The secret's name in the fleet.
  public var secret: Name
  public var scope: SecretDeclaration.Scope
  /// Whether the secret's file is a line whose end is not part of the value, as those of generated secrets are.
  public var isLine: Bool
  /// Where the node has the secret's own file.
  public var path: TargetPath
  public var parts: [Part]

  public init(_ name: VariableName, of declaration: SecretDeclaration, at path: TargetPath, parts: [Part]) {
    self.name = name
    secret = declaration.name.value
    scope = declaration.scope.value
    isLine = !declaration.kind.value.isGiven
    self.path = path
    self.parts = parts
  }

  /// Why systemd would not pass these bytes on in a variable, as it follows "it"; `nil` if it would.
  public static func flaw(of bytes: [UInt8]) -> String? {
    if bytes.contains(0) { return "contains a NUL byte" }
    guard let text = String(validating: bytes, as: UTF8.self) else { return "is not valid UTF-8" }
    if text.unicodeScalars.contains(where: \.properties.isNoncharacterCodePoint) {
      return "contains a Unicode noncharacter"
    }
    return bytes.count > limit ? "is too long for the 128 KiB of a variable" : nil
  }
}

/// The variables of a service that contain secrets, and the file for root alone from which systemd reads them.
public struct SecretEnvironment: Sendable {
  public var path: Sourced<TargetPath>
  /// In order of name.
  public var variables: [SecretVariable]

  public init(path: Sourced<TargetPath>, variables: [SecretVariable]) {
    self.path = path
    self.variables = variables
  }
}
