internal import Diagnostics
internal import FleetModel

/// The keys of a fleet's `release`.
enum ReleaseKeys {
  static let schema: ObjectSchema = .init(
    "a release", keys: [from, version, sequence, epoch, compression])

  static let from: Key<String> = .init(
    "from", type: Grammar.choice(["git"]),
    summary: "Take version, sequence and date from the checked-out commit.", example: "git")

  static let version: Key<String> = .init(
    "version", type: Grammar.version, isRequired: true, unless: ["from"],
    summary: "Version number, such as 0.1.0.", example: "0.1.0")

  static let sequence: Key<Int> = .init(
    "sequence", type: Grammar.integer(1...999_999_999, "a number from 1 to 999999999"), isRequired: true,
    unless: ["from"], summary: "Release number that grows with every release; nodes refuse a lower one.",
    example: "1")

  static let epoch: Key<Int> = .init(
    "epoch", type: Grammar.date.parsed { ReleaseDay($0)?.epoch }, isRequired: true, unless: ["from"],
    summary: "Date used for all timestamps in the outputs.", example: "2025-12-12")

  static let compression: DefaultedKey<Release.Compression> = .init(
    "compression", type: Grammar.cases(), summary: "Compression of programs in bundles.", default: "none",
    origin: "release.compression", effect: .outputs([.bundle]), example: "zstd")
}
