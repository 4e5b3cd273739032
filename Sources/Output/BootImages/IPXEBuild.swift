/// What can be told about a build of iPXE for UEFI from its bytes.
package struct IPXEBuild {
  private let bytes: [UInt8]

  package init(bytes: [UInt8]) { self.bytes = bytes }

  /// Whether it takes the firmware's VLAN over, which iPXE has done since the end of 2022.
  ///
  /// Debian and Ubuntu put a date into the version. A build without one is old if it lacks a feature of 2021.
  package var inheritsVLAN: Bool {
    if let date = bytes.firstRange(of: "+git".utf8).map({ bytes[$0.upperBound...].trimmingPrefix("-".utf8) }),
      let year = Int(String(decoding: date.prefix(4), as: UTF8.self))
    {
      return year >= 2023
    }
    return bytes.firstRange(of: "autoexec.ipxe".utf8) != nil
  }
}
