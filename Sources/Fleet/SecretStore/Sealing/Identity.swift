internal import Age
internal import Diagnostics
internal import Encodings
internal import Host

/// The private key of an operator, as age takes it.
struct Identity {
  /// For messages.
  let name: String
  let text: [UInt8]
  /// A file that has exactly `text`. age names it when it asks for the passphrase.
  private(set) var path: String?

  /// - Parameters:
  ///   - source: The path of a file or a pipe, or the key itself, as a variable of CI holds it.
  ///   - origin: The option or variable that says so.
  init(_ source: String, origin: String) throws(SecretError) {
    let isText = KeyText.hasPrivateKey(Array(source.utf8))
    name = isText ? origin : source
    let original = try isText ? Array(source.utf8) : Self.content(of: source, origin: origin)
    var bytes = original
    // age would ask for the passphrase again for each operator's file that is tried.
    if AgeFile(bytes) != nil {
      switch try AgeProgram.open(bytes) {
      case .success(let content): bytes = content
      case .failure(let refusal): throw Self.unusable(name, refusal)
      }
    }
    guard KeyText.hasPrivateKey(bytes) else {
      throw Keyring.locked(
        "\(name) is not a private key of ssh or age", help: "name the private key, not its .pub file")
    }
    text = Array(KeyText.plain(bytes).filter { $0 != 13 }.drop { $0 <= 32 })
    if !isText, text == original, (try? HostFile.status(source))?.kind == .file { path = source }
  }

  /// Whether the file names this public key. Those of age, of its plugins and of OpenSSH do so without a passphrase.
  func names(_ key: OperatorKey) -> Bool {
    guard let blob = key.sshBlob else {
      let text = String(decoding: text, as: UTF8.self)
      return text.contains(key.description)
        || AgeKey.all(in: text).contains { "\($0.recipient)" == key.description }
    }
    return Base64.decode(Array(text.split(separator: 10).dropFirst().dropLast().joined()))?.contains(blob)
      == true
  }

  static func unusable(_ name: String, _ refusal: AgeProgram.Refusal) -> SecretError {
    Keyring.locked(
      "age cannot open the store with \(name): \(refusal.reason)",
      help: "type its passphrase at a terminal, or set $\(Keyring.keyVariable); an ssh-agent cannot decrypt")
  }

  private static func content(of path: String, origin: String) throws(SecretError) -> [UInt8] {
    do throws(HostError) { return try KeyText.read(path, namedBy: origin, limit: SecretFolder.limit) } catch {
      throw .locked(
        CommandFailure(
          status: .environment, message: error.message,
          help:
            "let \(origin) name your private key; if it is the key in Base64, decode that with `base64 -d`"))
    }
  }
}
