public import Building
public import DebianInstallation
public import DiskGuard
public import FleetModel
public import MachineInstallation
public import NetbootPublishing
public import Power

/// The choices of `imagegen install --from`.
public struct RackRequest: Sendable {
  let root: RootLocation
  /// The places, and what the boot image is made of.
  let publishing: PublishRequest
  let settings: BuildSettings
  let pinning: BMCPinning
  /// Whether machines that count as installed are wiped too.
  public var isAgain: Bool = false
  /// Whether no system is built, as none will be installed.
  public var isTrial: Bool = false
  public var wipe: WipeRequest = WipeRequest()
  public var atOnce: AtOnce = .nodes(8)
  public var without: Set<Name> = []
  /// The groups that may lose their quorum and their data.
  public var interrupted: Set<Name> = []
  /// The tarball with NixOS's installer.
  public var kexec: String?
  /// For the nodes of a fleet with `flake`.
  public var files: PassedFiles = .init()
  var ownSystems: OwnSystems?
  public var rootOptions: RootOptions = RootOptions()
  public var tell: @Sendable (String) -> Void = { _ in }
  /// For what a person has to see even beside JSON.
  public var warn: @Sendable (String) -> Void = { _ in }

  public init(root: RootLocation, publishing: PublishRequest, settings: BuildSettings, pinning: BMCPinning) {
    (self.root, self.publishing, self.settings, self.pinning) = (root, publishing, settings, pinning)
  }

  /// The seconds for which an order lasts, and for which a machine may be silent.
  var patience: Int { wipe.lifetime ?? 0 }
  /// The same for a boot that no person has to start. Large servers test their memory for minutes.
  var bootPatience: Int { min(patience, 1200) }
}
