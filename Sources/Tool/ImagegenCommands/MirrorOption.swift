internal import CommandLineKit
internal import Host

extension ParsedArguments {
  /// `--mirror`: a URL as it is, a file with its absolute path, as mmdebstrap runs in another directory.
  var mirror: String? { value("mirror").map { $0.contains("://") ? $0 : WorkingFolder().absolute($0) } }
}
