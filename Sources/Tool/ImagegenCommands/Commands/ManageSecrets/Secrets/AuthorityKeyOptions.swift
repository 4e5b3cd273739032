internal import CommandLineKit
internal import Diagnostics
internal import FleetModel

extension OptionSpec {
  static let passphraseFile: OptionSpec = .init(
    "passphrase-file", .many("FILE"),
    help: """
      read the passphrase of an encrypted CA key from the first line of FILE, or of standard input if it \
      is -; a terminal is asked
      """)
  static let caKey: OptionSpec = .init(
    "ca-key", .many("[CA=]FILE"), help: "key of an offline CA; for a new CA, a missing FILE is created")
}

/// The options that give access to the keys of certificate authorities: `--passphrase-file` and `--ca-key`.
struct AuthorityKeyOptions {
  static let specs: [OptionSpec] = [
    .passphraseFile, .caKey,
  ]

  private(set) var passphraseFiles: [String] = []
  /// The values of `--ca-key`, as `[CA=]FILE`.
  private var offlineKeys: [String] = []

  /// Returns the offline CA and the file for each `--ca-key`, or throws if one does not name exactly one CA.
  func resolveOfflineKeys(of fleet: Fleet) throws(CommandFailure) -> [(authority: Authority, path: String)] {
    let offline = fleet.authorities.values.filter(\.isOffline)
    return try offlineKeys.map { word throws(CommandFailure) in
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      let name = parts.count == 2 ? Name(parts[0]) : nil
      let meant = offline.filter { $0.name.value == name ?? $0.name.value }
      guard meant.count == 1 else {
        throw .usage(
          "--ca-key needs one offline CA, and \(fleet.name.value) has \(meant.count)\(name.map { " named \($0)" } ?? "")",
          help: "write --ca-key CA=FILE for a CA that has `offline: true` in fleet.yaml")
      }
      return (meant[0], name == nil ? word : parts[1])
    }
  }
}

extension AuthorityKeyOptions {
  init(_ arguments: ParsedArguments) {
    passphraseFiles = arguments.values(of: .passphraseFile)
    offlineKeys = arguments.values(of: .caKey)
  }
}
