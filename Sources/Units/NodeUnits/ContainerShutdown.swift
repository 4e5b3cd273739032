import SystemdUnits

/// Ends the containers of a `container-host` service when the host shuts down.
enum ContainerShutdown {
  /// The value of `ExecStopPost=`.
  static var command: String {
    let lines = Resource.stopContainers.split(separator: "\n").filter { !$0.hasPrefix("#") }
    return "-" + UnitQuoting.execLine(["/bin/sh", "-c", lines.joined(separator: "; ")])
  }
}
