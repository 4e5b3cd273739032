public import FleetModel
internal import SystemdUnits

/// A directive that `DynamicUser=` turns on, whatever the unit says (systemd.exec(5)).
struct DynamicUserRestriction {
  let directive: String
  /// What stays, as the end of a sentence that begins with "a service without `user`".
  let effect: String
  /// The values besides `yes` that are not overruled.
  let keptValues: Set<String>

  static let all: [DynamicUserRestriction] = [
    .init(directive: "NoNewPrivileges", effect: "never gains privileges"),
    .init(directive: "PrivateTmp", effect: "always has a /tmp of its own", keptValues: ["disconnected"]),
    .init(directive: "ProtectHome", effect: "can at most read /home", keptValues: ["read-only", "tmpfs"]),
    .init(directive: "ProtectSystem", effect: "always sees a read-only file system", keptValues: ["strict"]),
    .init(directive: "RemoveIPC", effect: "always loses its IPC objects when it stops"),
    .init(directive: "RestrictSUIDSGID", effect: "cannot create set-user-ID files"),
  ]

  /// Finds the restriction that overrules an exception.
  init?(overruling exception: Sandbox.Exception) {
    guard let restriction = Self.all.first(where: { $0.directive == exception.directive.value }) else {
      return nil
    }
    let value = exception.values.last?.value ?? ""
    // `ProtectSystem=yes` protects less than `strict`.
    let isOn = ValueReading.boolean(value) == true && restriction.directive != "ProtectSystem"
    guard !isOn, !restriction.keptValues.contains(value) else { return nil }
    self = restriction
  }

  private init(directive: String, effect: String, keptValues: Set<String> = []) {
    self.directive = directive
    self.effect = effect
    self.keptValues = keptValues
  }
}

extension Hardening {
  /// Returns whether systemd mounts the service's state with `noexec`, as it does for a dynamic user from version 257.
  public static func forbidsExecutingState(of service: Service, on node: Node) -> Bool {
    service.user == nil && node.target.systemdVersion.value >= 257
  }

  /// Returns whether an exception takes effect only for a service with `user`.
  public static func isCancelledByDynamicUser(_ exception: Sandbox.Exception) -> Bool {
    DynamicUserRestriction(overruling: exception) != nil
  }
}
