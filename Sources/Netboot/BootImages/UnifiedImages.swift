internal import Digests
public import Host
public import NetbootEmission

extension NodeImageSet {
  /// Gives the machines that are published a unified image for the state that they are in, and for the one without a
  /// nonce, which `--disarm` goes back to.
  public mutating func unify(
    _ machines: [BootMachine], in plan: inout BootPlan, over formerPlan: BootPlan,
    with maker: UnifiedImageMaker
  ) throws(HostError) {
    let root = options.root
    for own in machines {
      guard let index = plan.machines.firstIndex(where: { $0.fleet == own.fleet && $0.node == own.node })
      else { continue }
      let machine = plan.machines[index]
      let former = formerPlan.machines.first { $0.fleet == own.fleet && $0.node == own.node }?.unified ?? []
      var images: [BootMachine.Unified] = []
      for nonce in [nil, machine.state.armedNonce] where nonce != nil || images.isEmpty {
        let line = (machine.words + machine.orderWords(nonce: nonce)).joined(separator: " ")
        let source = maker.source(machine, line)
        if let same = former.first(where: { $0.source == source }),
          try HostFile.status(root + "/" + same.file.path)?.size == same.file.size
        {
          images.append(same)
          continue
        }
        var initrds: [[UInt8]] = []
        for initrd in machine.initrds { initrds.append(try bytes(of: initrd.file)) }
        let bytes = try maker.make(line, kernel: try bytes(of: machine.kernel), initrds: initrds)
        let file = put("\(machine.fleet)-\(machine.node).efi", bytes)
        images.append(BootMachine.Unified(nonce: nonce, source: source, file: file))
      }
      plan.machines[index].unified = images
    }
  }

  func bytes(of file: StoredFile) throws(HostError) -> [UInt8] {
    if let content = files[file.path] { return content.bytes }
    return try HostFile.read(options.root + "/" + file.path, limit: 2 << 30)
  }
}
