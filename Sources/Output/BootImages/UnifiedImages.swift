internal import Digests
public import Host
public import NetbootEmission

extension NodeImageSet {
  /// Makes a machine's unified images: one without a nonce, which `boot disarm` goes back to, and one for its order.
  public mutating func makeUnifiedImages(
    for machine: BootMachine, order: BootOrder?, reusing published: [BootMachine.Unified],
    with maker: UnifiedImageMaker
  ) throws(HostError) -> [BootMachine.Unified] {
    var images: [BootMachine.Unified] = []
    for order in order == nil ? [nil] : [nil, order] {
      let line = (machine.wordsWithoutOrder + (order?.words ?? [])).joined(separator: " ")
      let source = maker.source(machine, line)
      if let same = published.first(where: { $0.source == source }), try isStored(same.file) {
        images.append(same)
        continue
      }
      var initrds: [[UInt8]] = []
      for initrd in machine.initrds { initrds.append(try bytes(of: initrd.file)) }
      let bytes = try maker.make(line, kernel: try bytes(of: machine.kernel), initrds: initrds)
      let file = put("\(machine.fleet)-\(machine.node).efi", bytes)
      images.append(BootMachine.Unified(nonce: order?.nonce, source: source, file: file))
    }
    return images
  }

  /// Another host says itself what it lacks.
  private func isStored(_ file: StoredFile) throws(HostError) -> Bool {
    guard let root = options.root else { return true }
    return try HostFile.status(root + "/" + file.path)?.size == file.size
  }

  func bytes(of file: StoredFile) throws(HostError) -> [UInt8] {
    if let bytes = files[file.path]?.bytes ?? options.fetched[file] { return bytes }
    guard let root = options.root else { throw HostError(operation: "read", path: file.path, errno: 2) }
    return try HostFile.read(root + "/" + file.path, limit: 2 << 30)
  }
}
