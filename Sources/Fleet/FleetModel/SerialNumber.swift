/// A machine's serial number, in the form in which it is compared.
///
/// Labels, firmware and BMCs differ in case and in spaces. imagegen-fit.sh applies the same rule on the machine.
public struct SerialNumber: Hashable, Sendable {
  private static let placeholders: Set<SerialNumber> = Set(
    Netboot.stockIdentities.union(["n/a", "na"]).map(SerialNumber.init))

  private let normalizedText: String

  public init(_ text: String) {
    normalizedText = text.lowercased().filter { !$0.isWhitespace }
  }

  /// Whether many machines share it, because their maker has filled in nothing.
  public var isPlaceholder: Bool { Set(normalizedText).count <= 1 || Self.placeholders.contains(self) }
}
