public import Diagnostics
public import DiskGuard
internal import Host

/// The permission to wipe a machine once, where no boot server gives it.
public struct InstallOrder: Sendable {
  /// What brings the installer its files.
  public enum Source: String, Sendable {
    case ssh, medium

    /// For the boot image's `imagegen-fact`.
    public var fact: String { "source \(rawValue)" }
  }

  public let source: Source
  /// 32 hexadecimal digits, which the disk remembers.
  public let nonce: String
  /// Seconds since 1970. A disk refuses an order that is older than the one that installed it.
  let issued: Int
  /// The beginning of a nonce that the operator has seen on the disk, whatever its age.
  let former: String?
  let terms: WipeTerms

  /// A new one.
  ///
  /// - Parameter former: The nonce of the installation that it replaces, where that is known.
  public init(_ source: Source, on terms: WipeTerms, replacing former: String? = nil) throws(CommandFailure) {
    do throws(HostError) {
      let digits: [String] = try HostRandom.bytes(16).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
      self.init(
        source, nonce: digits.joined(), issued: HostClock.secondsSince1970, former: former, terms: terms)
    } catch {
      throw .environment(error)
    }
  }

  init(_ source: Source, nonce: String, issued: Int, former: String?, terms: WipeTerms = WipeTerms()) {
    (self.source, self.nonce, self.issued, self.terms) = (source, nonce, issued, terms)
    self.former = former.flatMap { $0.allSatisfy(\.isHexDigit) ? Self.short($0) : nil }
  }

  /// As command lines and the disk's mark abbreviate a nonce.
  static func short(_ nonce: String) -> String { String(nonce.prefix(16)) }

  /// The volume identifier of its medium, with all 32 characters.
  var label: String { "IMAGEGEN_" + nonce.uppercased().prefix(23) }

  /// For the boot image's `imagegen-fact`.
  var facts: [String] {
    [source.fact, "issued \(issued)"] + (source == .medium ? ["medium \(label)"] : [])
  }

  /// For the kernel's command line.
  var words: [String] {
    ["imagegen.network=profile", "imagegen.nonce=\(nonce)"] + (former.map { ["imagegen.former=\($0)"] } ?? [])
      + terms.words
  }
}
