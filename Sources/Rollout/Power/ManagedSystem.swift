public enum PowerState: String, Sendable {
  case on, off
  case poweringOn = "powering-on"
  case poweringOff = "powering-off"
}

public enum BootDevice: String, CaseIterable, Sendable {
  case network, disk
}

/// The device that a BMC puts before the firmware's own boot order.
struct BootOverride {
  let device: BootDevice
  /// Whether it holds for more than one start.
  let isLasting: Bool
  /// Whether it would start the machine with BIOS although the profile needs UEFI, or the reverse.
  var hasWrongFirmware: Bool = false
}

enum PowerSignal {
  case on, shutDown, cut, reset
}

/// A machine as one protocol reaches it. Only `ProvenBMC` changes one.
protocol ManagedSystem: Sendable {
  func state() throws(BMCFailure) -> PowerState
  /// Sends it once.
  func send(_ signal: PowerSignal) throws(BMCFailure)
  /// `nil` if there is none for the network or the disk.
  func bootOverride() throws(BMCFailure) -> BootOverride?
  /// Throws if the BMC is known to be unable to boot from the device. It changes nothing.
  func checkBoot(from device: BootDevice) throws(BMCFailure)
  /// - Parameter device: For the next start only; `nil` for the firmware's own order.
  func overrideBoot(_ device: BootDevice?) throws(BMCFailure)
}
