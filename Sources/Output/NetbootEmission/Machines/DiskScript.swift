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
}
