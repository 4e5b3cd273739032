internal import DiskGuard
internal import Encodings
internal import FleetModel

/// The disks of an installation, as `image` and `install` show them.
extension [OrderedDisk] {
  var table: String {
    let hasRemarks: Bool = contains { $0.fate != .wiped }
    let head: [String] = ["NODE", "DISK", "SERIAL", "SIZE"] + (hasRemarks ? ["WIPED"] : [])
    return TextTable.text(
      [head] + map { $0.cells + (hasRemarks ? [$0.fate == .wiped ? "yes" : $0.remark] : []) })
  }

  var json: JSONValue {
    .array(
      map { disk in
        let keys: [String] = ["node", "device", "serial", "size", "fate"]
        return .object(zip(keys, disk.cells + [disk.fate.rawValue]).map { JSONValue.Member($0, .string($1)) })
      })
  }
}

extension OrderedDisk {
  fileprivate var cells: [String] {
    ["\(node)", disk.statedDevice?.description ?? "-", disk.serial?.value ?? "-", "\(disk.size.value)"]
  }
}
