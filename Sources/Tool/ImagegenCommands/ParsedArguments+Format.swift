internal import CommandLineKit

extension ParsedArguments {
  /// The value of `--format` that says how to print, as opposed to one that names a kind of image.
  var printedFormat: String? { values("format").last { !ImageCommand.formats.contains($0) } }
}
