internal import Diagnostics

extension Sandbox {
  /// The name of the preset for a container runtime.
  public static let containerHostPreset: String = "container-host"

  /// Whether a service with this sandbox starts containers, which keep running when it stops or restarts.
  public var runsContainers: Bool { preset.value == Self.containerHostPreset }
}
