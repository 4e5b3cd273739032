import SystemdUnits

/// Ends the containers of a `container-host` service when the host shuts down.
enum ContainerShutdown {
  /// The value of `ExecStopPost=`.
  static let command: String = "-" + UnitQuoting.shellCommand(running: Resource.stopContainers)
}
