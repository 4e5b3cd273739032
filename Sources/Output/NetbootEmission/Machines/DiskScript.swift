import FleetModel

/// The shell script that makes a node's empty disks.
struct DiskScript {
  let node: Node
  let disks: [(file: String, size: ByteCount)]

  var text: String {
    MachineEmission.script(
      Resource.createDisk, title: "Makes the empty disks of \(node.name.value) of \(node.fleet)",
      values: ["disks": disks.map { "\($0.file):\($0.size.bytes)" }.joined(separator: " ")])
  }

  /// Names and sizes of the files that a script creates, in turn. Scripts of version 0.1.0 have `disk=` and `size=`, or a
  /// call of qemu-img for each disk.
  static func sizes(in script: String) -> [Substring] {
    script.split(separator: "\n").flatMap { line -> [Substring] in
      let starts = ["disks=", "disk=", "size=", "qemu-img create -q -f qcow2 \"$state/"]
      guard let start = starts.first(where: { line.hasPrefix($0) }) else { return [] }
      return line.dropFirst(start.count).split { " :'\"".contains($0) }
    }
  }
}
