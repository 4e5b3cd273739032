internal import BootImages
internal import Digests
internal import FleetModel
internal import Host
internal import NetbootEmission

/// The boot images in a fleet's previous output.
struct PreviousBootImages: Sendable {
  enum State {
    case absent
    case current(StaticImage)
    case unusable(reason: String)

    var image: StaticImage? { if case .current(let image) = self { image } else { nil } }
  }

  /// `out/FLEET`.
  let directory: String
  /// `profiles/FLEET`.
  let profiles: String
  private let digests: FileDigests = .init()

  func state(of node: Node) -> State {
    do throws(HostError) {
      return try examineImage(of: node)
    } catch {
      return .unusable(reason: error.message)
    }
  }

  /// Returns a node's previous copy of a file, if that is intact and has this digest.
  func source(of file: StaticImage.File, withDigest digest: SHA256Digest, onNode node: String)
    throws(HostError) -> StaticImage.Source?
  {
    let path = "\(directory)/\(node)/netboot/\(file.uri)"
    guard let status = try HostFile.status(path), status.kind == .file, status.mode == 0o644,
      try digests.digest(ofFileAt: path) == digest
    else { return nil }
    return StaticImage.Source(path: path, digest: digest, size: status.size)
  }

  private func examineImage(of node: Node) throws(HostError) -> State {
    let name = node.name.value.description
    guard try HostFile.status("\(directory)/\(name)/netboot/images") != nil else { return .absent }
    guard node.outputs.contains(.netboot) else { return .unusable(reason: "netboot is no longer an output") }
    guard let references = try readReferences(ofNode: name) else {
      return .unusable(reason: "\(ImageReferences.fileName) is damaged")
    }
    guard try PlacedNode(node: node, folder: profiles).imageInputs(using: digests) == references.inputs else {
      var reason = "the profile, a file that it names, or imagegen's version has changed"
      if case .nixos = node.netboot.image?.value {
        reason += "; an image of NixOS gets other ssh keys only from a new `nix build`"
      }
      return .unusable(reason: reason)
    }
    var image = StaticImage(for: node)
    image.inputs = references.inputs
    image.arguments = references.arguments
    for (index, digest) in zip(image.files.indices, references.digests) {
      image.files[index].source = try source(of: image.files[index], withDigest: digest, onNode: name)
    }
    if let file = image.files.first(where: { $0.source == nil }) {
      return .unusable(reason: "\(file.uri) is missing or damaged")
    }
    return .current(image)
  }

  /// Returns `nil` if the file is not as a build wrote it, since its arguments go into the next scripts.
  private func readReferences(ofNode node: String) throws(HostError) -> ImageReferences? {
    let path = "netboot/" + ImageReferences.fileName
    let bytes = try HostFile.read("\(directory)/\(node)/\(path)", limit: 1 << 20)
    let isIntact = try DigestList.lists(bytes, as: path, inDirectory: "\(directory)/\(node)")
    return isIntact ? ImageReferences(parsing: bytes) : nil
  }
}
