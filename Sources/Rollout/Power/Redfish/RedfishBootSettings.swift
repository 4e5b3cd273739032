internal import Diagnostics
internal import Encodings
internal import FleetModel

/// The boot override of a Redfish system, as it is when this value is created.
struct RedfishBootSettings {
  private typealias Resource = (link: String, answer: RedfishAnswer)

  private static let targetKey: String = "BootSourceOverrideTarget"
  private static let enabledKey: String = "BootSourceOverrideEnabled"
  private static let modeKey: String = "BootSourceOverrideMode"

  private let service: RedfishService
  /// The system and its pending settings, if it has any. The one that has the boot device comes first.
  private var resources: [Resource]
  /// Whether writing the mode would change the firmware's setup for all later starts.
  private var isModePermanent: Bool

  init(of system: RedfishSystem) throws(BMCFailure) {
    service = system.service
    let answer = try service.get(system.link)
    resources = [(system.link, answer)]
    isModePermanent = answer.isDell || answer.isHPE
    guard let link = answer["@Redfish.Settings"]?["SettingsObject"]?.link else { return }
    let pending = try service.get(link)
    if pending["Boot"]?[Self.targetKey] != nil {
      resources.insert((link, pending), at: 0)
    } else {
      // Some BMCs leave their pending settings empty until these are written.
      resources.append((link, pending))
      if pending["Boot"]?[Self.modeKey] != nil { isModePermanent = true }
    }
  }

  /// Returns `nil` if there is no override for the network or the disk.
  func currentOverride() throws(BMCFailure) -> BootOverride? {
    guard let boot = resources[0].answer["Boot"] else {
      throw BMCFailure(.other, "does not report the machine's boot device")
    }
    let enabled = boot[Self.enabledKey]?.text
    guard enabled != "Disabled",
      let device = BootDevice.allCases.first(where: { $0.target == boot[Self.targetKey]?.text })
    else { return nil }
    return BootOverride(
      device: device, isLasting: enabled != "Once", hasWrongFirmware: hasWrongMode && canChangeMode)
  }

  func checkBoot(from device: BootDevice) throws(BMCFailure) {
    if resources.count == 1, value(for: Self.targetKey) == nil, value(for: Self.enabledKey) == nil {
      throw BMCFailure(
        .unsupported, "has no boot override, so it cannot choose the \(device) as boot device",
        help: "put the \(device) first in the machine's boot order, and use a plain `power reset`")
    }
    guard device == .network, hasWrongMode, !canChangeMode, let reportedMode, let profileMode else { return }
    throw BMCFailure(
      .unsupported,
      "has the permanent boot mode \(reportedMode), but the node's disk layout needs \(profileMode)",
      help: "change the boot mode in the machine's setup, or set `disk.firmware` to "
        + (reportedMode == "UEFI" ? "uefi" : "bios"))
  }

  /// Sets the device for the next start. With `nil`, the firmware follows its own boot order.
  func setOverride(to device: BootDevice?) throws(BMCFailure) {
    var firstRefusal: BMCFailure?
    for boot in requestBodies(for: device) {
      for (link, answer) in resources {
        do throws(BMCFailure) {
          return try service.patch(.object(["Boot": boot]), of: link, entityTag: answer.entityTag)
        } catch {
          guard error.cause == .unsupported else { throw error }
          firstRefusal = firstRefusal ?? error
        }
      }
    }
    if let firstRefusal { throw firstRefusal }
  }

  /// Returns the requests to try, in order. Some BMCs refuse a request with the mode, and others one without it.
  private func requestBodies(for device: BootDevice?) -> [JSONValue] {
    let enabled = JSONValue.string(device == nil ? "Disabled" : "Once")
    let withoutMode = JSONValue.object([
      Self.targetKey: device.map { JSONValue.string($0.target) }, Self.enabledKey: enabled,
    ])
    guard canChangeMode else { return [withoutMode] }
    let withMode = JSONValue.object([
      Self.targetKey: .string(device?.target ?? "None"), Self.enabledKey: enabled,
      Self.modeKey: .string(profileMode ?? reportedMode ?? "UEFI"),
    ])
    return device != nil && hasWrongMode ? [withMode] : [withoutMode, withMode]
  }

  private var reportedMode: String? {
    value(for: Self.modeKey)?.text.flatMap { ["Legacy", "UEFI"].contains($0) ? $0 : nil }
  }

  /// This is `nil` if the profile accepts either mode.
  private var profileMode: String? {
    switch service.curl.login.node.firmware {
    case .uefi?: "UEFI"
    case .bios?: "Legacy"
    default: nil
    }
  }

  private var hasWrongMode: Bool { reportedMode != nil && profileMode != nil && reportedMode != profileMode }

  private var canChangeMode: Bool {
    guard !isModePermanent else { return false }
    guard let profileMode, let allowed = value(for: Self.modeKey + "@Redfish.AllowableValues")?.elements
    else {
      return true
    }
    return allowed.contains(.string(profileMode))
  }

  private func value(for key: String) -> JSONValue? { resources.compactMap { $0.answer["Boot"]?[key] }.first }
}

extension BootDevice {
  fileprivate var target: String { self == .network ? "Pxe" : "Hdd" }
}
