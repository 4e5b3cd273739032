public import Digests
internal import Encodings
internal import FleetModel

/// `netboot/references.json`: the files that a node's scripts load, with their digests once they exist.
public struct ImageReferences: Sendable {
  public static let fileName: String = "references.json"

  /// The digests of the kernel and the initrds, in that order.
  public let digests: [SHA256Digest]
  public let arguments: [String]
  public let inputs: SHA256Digest

  /// Reads the references of a build with an image. Fails if they are damaged, or describe no image.
  public init?(parsing bytes: [UInt8]) {
    guard let json = try? JSONReader.parse(bytes), let kernel = json["kernel"],
      let initrds = json["initrds"]?.elements, let arguments = json["arguments"]?.elements,
      let inputs = SHA256Digest(json["inputs"]?.text ?? "")
    else { return nil }
    digests = ([kernel] + initrds).compactMap { SHA256Digest($0["sha256"]?.text ?? "") }
    self.arguments = arguments.compactMap(\.text)
    self.inputs = inputs
  }

  /// Returns the file's contents. For a NixOS node, they also name the parts of the flake's own installer.
  static func bytes(of image: StaticImage, for node: Node) -> [UInt8] {
    let build = node.target.isNixOS ? node.installerBuildAttribute : nil
    var members: [JSONValue.Member] = [
      .init("version", .integer(1)),
      .init("kernel", reference(to: image.kernel, builtBy: build)),
      .init("initrds", .array(image.initrds.map { reference(to: $0, builtBy: build) })),
    ]
    if let inputs = image.inputs {
      members.append(.init("inputs", .string(inputs.description)))
      members.append(.init("arguments", .strings(image.arguments)))
    }
    if let build {
      let path = image.arguments.first { $0.hasPrefix("init=") }.map { String($0.dropFirst("init=".count)) }
      let program = JSONValue.object([
        "attribute": .string(build + ".toplevel"), "file": .string("init"), "path": nullable(path),
      ])
      members.append(.init("flake", .string("../../flake")))
      members.append(.init("init", program))
    }
    return JSONValue.object(members).sorted.pretty
  }

  private static func reference(to file: StaticImage.File, builtBy build: String?) -> JSONValue {
    var members: [JSONValue.Member] = [
      .init("name", .string(file.role.rawValue)),
      .init("uri", .string(file.uri)),
      .init("sha256", nullable(file.source?.digest.description)),
    ]
    if let build {
      let attribute: String? =
        switch file.role {
        case .kernel: build + ".kernel"
        case .initrd: build + ".netbootRamdisk"
        case .overlay: nil
        }
      members.append(.init("attribute", nullable(attribute)))
      members.append(.init("file", attribute == nil ? .null : .string(file.name)))
    }
    return .object(members)
  }

  private static func nullable(_ text: String?) -> JSONValue { text.map(JSONValue.string) ?? .null }
}
