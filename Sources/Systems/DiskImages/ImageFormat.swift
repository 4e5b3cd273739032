public import Diagnostics

/// The kinds of file that `imagegen image` writes. Each is also the extension of such a file.
public enum ImageFormat: String, CaseIterable, Sendable {
  case qcow2, raw, iso

  /// The one that was asked for, else the one in the file's name, else qcow2.
  public init(_ asked: ImageFormat?, for file: String?) throws(CommandFailure) {
    let named: ImageFormat? = file.flatMap { file in
      Self.allCases.first { file.hasSuffix("." + $0.rawValue) }
    }
    if let asked, let named, let file, asked != named {
      throw .usage(
        "--format \(asked.rawValue) contradicts the name \(file)",
        help: "use --to with a name that ends in .\(asked.rawValue)")
    }
    self = asked ?? named ?? .qcow2
  }
}
