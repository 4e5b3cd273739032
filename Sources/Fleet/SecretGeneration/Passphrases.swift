internal import SecretStore
internal import Synchronization

/// Passphrases of CA keys. A key that is encrypted stays so: it is opened in memory, to sign.
public final class Passphrases: Sendable {
  private let known: Mutex<[[UInt8]]>
  private let ask: @Sendable (_ file: String) -> [UInt8]?

  /// - Parameters:
  ///   - given: Each is tried with every encrypted key.
  ///   - ask: Asks a person for the passphrase of a file; `nil` when nobody can answer or gives up.
  public init(_ given: [[UInt8]] = [], ask: @escaping @Sendable (_ file: String) -> [UInt8]? = { _ in nil }) {
    known = Mutex(given)
    self.ask = ask
  }

  deinit {
    known.withLock { known in for index in known.indices { wipe(&known[index]) } }
  }

  /// The first line of a file, as `openssl -passin file:` reads it.
  public static func text(ofFile bytes: [UInt8]) -> [UInt8] {
    Array(KeyText.plain(bytes).prefix { $0 != 10 && $0 != 13 })
  }

  /// The certificates of a PEM block or a binary file. Those of PKCS#12 need the passphrase that has opened its key.
  func certificates(in bytes: [UInt8]) -> [CertificateFacts] {
    let all: [[UInt8]] = [[]] + known.withLock { $0 }
    return all.lazy.compactMap { X509Certificate.converting(bytes, passphrase: $0) }.first.map(
      CertificateFacts.all)
      ?? []
  }

  /// Opens a CA's key, in any form that openssl writes.
  ///
  /// - Parameter file: The key's file, where a person may be asked for its passphrase.
  func open(_ bytes: [UInt8], askingFor file: String? = nil) throws(KeyLock) -> PrivateKey {
    var text = KeyText.plain(bytes)
    defer { wipe(&text) }
    var isLocked = false
    do throws(OpenSSLError) {
      return try PrivateKey(foreign: text, passphrase: nil, isLocked: &isLocked)
    } catch {
      guard isLocked else { throw .damaged(error.message) }
    }
    let known = known.withLock { $0 }
    for passphrase in known {
      if let key = try? PrivateKey(foreign: text, passphrase: passphrase, isLocked: &isLocked) { return key }
    }
    for _ in 0..<3 {
      guard let file, let passphrase = ask(file) else { break }
      if let key = try? PrivateKey(foreign: text, passphrase: passphrase, isLocked: &isLocked) {
        self.known.withLock { $0.append(passphrase) }
        return key
      }
    }
    throw known.isEmpty ? .locked : .wrongPassphrase
  }
}

/// Why a CA's key was not opened.
enum KeyLock: Error, Hashable {
  /// It is encrypted, and there is no passphrase.
  case locked
  /// It is encrypted, and no passphrase opens it.
  case wrongPassphrase
  case damaged(String)

  /// As it follows the file's name.
  var message: String {
    switch self {
    case .locked: "is encrypted"
    case .wrongPassphrase: "is encrypted with a different passphrase"
    case .damaged(let reason): "is damaged: \(reason)"
    }
  }

  static let help =
    "use --passphrase-file FILE, or run the command on a terminal, which asks for the passphrase"
}
