/// The directory with the store of each fleet, and what opens those that are encrypted.
public struct SecretStores: Sendable {
  /// As the user gave it.
  public let path: String
  /// Shared by all stores, so that a run asks for a passphrase once.
  public let keyring: Keyring
  /// Whether these are a lab's own secrets, which only its hosts get.
  public let isOfLab: Bool

  /// Names a directory; it need not be there.
  public init(_ path: String, keyring: Keyring = Keyring(), isOfLab: Bool = false) {
    self.path = path
    self.keyring = keyring
    self.isOfLab = isOfLab
  }

  /// The store of a fleet.
  public func folder(of fleet: some CustomStringConvertible) -> SecretFolder {
    SecretFolder("\(path)/\(fleet)", keyring: keyring, isOfLab: isOfLab)
  }
}
