public import FleetModel

/// QEMU for one architecture, and the UEFI firmware that goes with it.
public struct Emulator: Sendable {
  /// UEFI's code, and a template of its variables of the same size.
  public struct FirmwareFiles: Sendable {
    public let code: String
    public let variables: String

    fileprivate init(in directory: String, _ code: String, _ variables: String) {
      (self.code, self.variables) = (
        "/usr/share/\(directory)/\(code)", "/usr/share/\(directory)/\(variables)"
      )
    }
  }

  public let program: String
  /// The Debian package that has it.
  public let package: String
  /// Where distributions keep the firmware. A machine takes the first pair that exists.
  let firmwares: [FirmwareFiles]

  public init(_ architecture: Architecture) {
    switch architecture {
    case .x86_64:
      (program, package) = ("qemu-system-x86_64", "qemu-system-x86")
      firmwares = [
        FirmwareFiles(in: "OVMF", "OVMF_CODE_4M.fd", "OVMF_VARS_4M.fd"),
        FirmwareFiles(in: "edk2/ovmf", "OVMF_CODE.fd", "OVMF_VARS.fd"),
        FirmwareFiles(in: "edk2/x64", "OVMF_CODE.4m.fd", "OVMF_VARS.4m.fd"),
      ]
    case .aarch64:
      (program, package) = ("qemu-system-aarch64", "qemu-system-arm")
      firmwares = [
        FirmwareFiles(in: "AAVMF", "AAVMF_CODE.fd", "AAVMF_VARS.fd"),
        FirmwareFiles(in: "edk2/aarch64", "QEMU_EFI-pflash.raw", "vars-template-pflash.raw"),
      ]
    }
  }
}
