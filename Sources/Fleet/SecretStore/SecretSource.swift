internal import Diagnostics
internal import Encodings
public import FleetModel

/// How a file that is delivered to a node is made of files of the store.
public struct SecretSource: Hashable, Sendable {
  /// The file of the store that is delivered; `nil` for an environment file.
  private let whole: SecretFile?
  private let omitsLineFeed: Bool
  private let variables: [SecretVariable]
  private let node: Name

  /// `nil` for what the build makes itself.
  public init?(_ reference: SecretReference, of node: Name) {
    whole = SecretFile(reference, of: node)
    variables = if case .variables(let variables) = reference { variables } else { [] }
    omitsLineFeed = if case .passphrase = reference { true } else { false }
    self.node = node
    if whole == nil, variables.isEmpty { return nil }
  }

  /// The files of the store that it needs, in order.
  public var files: [SecretFile] { whole.map { [$0] } ?? Set(variables.map(file)).sorted() }

  /// The bytes that the node gets.
  public func read(from store: SecretFolder) throws(SecretError) -> [UInt8] { try read(through: store.read) }

  /// The same, with the content of each file from the caller.
  public func read(through bytes: (SecretFile) throws(SecretError) -> [UInt8]) throws(SecretError) -> [UInt8]
  {
    if let whole {
      var contents = try bytes(whole)
      while omitsLineFeed, contents.last == UInt8(ascii: "\n") { contents.removeLast() }
      return contents
    }
    var text: [UInt8] = []
    for variable in variables {
      let (name, value) = (
        Array("\(variable.name)=".utf8), variable.value(with: try bytes(file(of: variable)))
      )
      text += name + Self.quoted(value) + [10]
      let excess = text.count > SecretFolder.limit ? "makes the service's variables larger than 1 MiB" : nil
      if let flaw = SecretVariable.flaw(of: name + value) ?? excess {
        throw .refused(
          "secret \(file(of: variable)) cannot be the value of \(variable.name): it \(flaw)",
          help:
            "give the program the path of the file with {secret: …}, or store another value with `\(imagegen: .secretsSet)`"
        )
      }
    }
    return text
  }

  private func file(of variable: SecretVariable) -> SecretFile {
    variable.scope == .node ? .own(variable.secret, of: node) : .shared(variable.secret)
  }

  /// For EnvironmentFile= (systemd.exec(5)): between double quotes, line breaks are kept and four characters are special.
  private static func quoted(_ value: [UInt8]) -> [UInt8] {
    let (quote, backslash) = (UInt8(ascii: "\""), UInt8(ascii: "\\"))
    let escaped: [UInt8] = value.flatMap { "\"\\`$".utf8.contains($0) ? [backslash, $0] : [$0] }
    return [quote] + escaped + [quote]
  }
}

extension SecretVariable {
  /// For tasks, run-task.sh does the same on the node.
  fileprivate func value(with content: [UInt8]) -> [UInt8] {
    var secret = content
    while isLine, secret.last == 10 { secret.removeLast() }
    if isLine, secret.last == 13 { secret.removeLast() }
    return parts.flatMap { part -> [UInt8] in
      switch part {
      case .text(let text): Array(text.utf8)
      case .secret(.unchanged): secret
      case .secret(.url): PercentEncoding.encode(secret)
      }
    }
  }
}
