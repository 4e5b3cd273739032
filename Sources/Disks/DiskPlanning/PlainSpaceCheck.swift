internal import Diagnostics
internal import FleetModel

/// Finds the disks and the swap space that a node's `encryption` leaves out, unless the profile declares them plain.
///
/// They are never encrypted by default, because a node that is installed already would no longer boot.
struct PlainSpaceCheck {
  let request: DiskRequest

  var report: Report {
    var report = Report()
    for finding in request.others.compactMap(finding(for:)) + [swapFinding].compactMap(\.self) {
      report.add(finding)
    }
    return report
  }

  private var swapFinding: Diagnostic? {
    guard request.encryption?.cipher.value == .zfs, let swap = request.swap, swap.isEncrypted.span == nil
    else {
      return nil
    }
    let line = { (isEncrypted: Bool) in "`swap: {size: \(swap.size.value), encrypt: \(isEncrypted)}`" }
    return Diagnostic(
      .plainSpace, "swap stays plain: ZFS encrypts only its own datasets", at: swap.size.span,
      help: "set \(line(true)); or, to keep it plain, \(line(false))")
  }

  private func finding(for disk: DiskRequest.Disk) -> Diagnostic? {
    let name = disk.name.value
    let isSeparate = request.separateDisks.contains { $0.name.value == name }
    guard let choice = disk.isEncrypted else {
      guard request.encryption != nil, request.layout.value != .custom, isSeparate,
        !encryptsItself(disk.content)
      else { return nil }
      let encryption = disk.volumes.isEmpty ? Self.ownEncryptionAdvice : "add `encrypt: true` to \(name)"
      return Diagnostic(
        .plainSpace, "disk \(name) stays plain, although the node has `encryption`", at: disk.name.span,
        help:
          "before you install the node, \(encryption); or, to keep the disk plain, add `encrypt: false` to \(name)"
      )
    }
    let contradiction = { (message: String, help: String) in
      Diagnostic(.unusedSetting, message, at: choice.span, help: help)
    }
    if request.encryption == nil {
      return choice.value
        ? contradiction(
          "the node has no passphrase for disk \(name)", "add `encryption: {secret: NAME}` to `disk`") : nil
    }
    guard disk.volumes.isEmpty, choice.value != (!isSeparate || encryptsItself(disk.content)) else {
      return nil
    }
    return choice.value
      ? contradiction("`encrypt` encrypts only volumes, and disk \(name) has none", Self.ownEncryptionAdvice)
      : contradiction("disk \(name) is encrypted", "remove `encrypt: false`")
  }

  private static let ownEncryptionAdvice: String =
    "put its content into `luks`, or give it `volumes` and `encrypt: true`"

  private func encryptsItself(_ content: DiskContent?) -> Bool {
    switch content {
    case .encrypted?: true
    case .swap(let swap)?: swap.isEncrypted.span != nil
    default: false
    }
  }
}
