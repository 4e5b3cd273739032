internal import Diagnostics
public import FleetModel
internal import Hardening

/// A service with some relaxations applied, and the YAML that does the same in its profile.
///
/// Both come from the same values, so that what is printed is what was tested. No exception is left without effect:
/// one that `DynamicUser=` would cancel brings `user` with it, and so does `writes`.
public struct ProfileChange: Sendable {
  /// The service as the changed profile describes it.
  public private(set) var service: Service
  let original: Service
  /// Whether the preset or an exception differs from the original's.
  private(set) var changesSandbox: Bool = false
  /// The state directory that HOME now names, if the change sets that variable.
  private(set) var homeDirectory: StateDirectory?

  /// The size that a state directory declares if it only serves as HOME.
  static let homeSize: String = "100MiB"
  private static let origin: Origin = .standard("sandbox.advice")

  public init(applying relaxations: [Relaxation], to service: Service) {
    self.service = service
    original = service
    for relaxation in relaxations { apply(relaxation) }
    self.service.sandbox.exceptions.sort { $0.directive.value < $1.directive.value }
  }

  /// Returns the exception that lifts a restriction.
  static func exception(lifting restriction: Restriction) -> Sandbox.Exception {
    var exception = makeException(
      for: restriction.directive, value: restriction.openValue, reason: restriction.reason)
    if restriction == .deviceList { exception.operation = .replace }
    return exception
  }

  private mutating func apply(_ relaxation: Relaxation) {
    switch relaxation {
    case .preset(let name):
      service.sandbox.preset.value = name
      changesSandbox = true
    case .lifting(let restriction):
      lift(restriction)
      if restriction == .devicePolicy { lift(.deviceList) }
    case .adding(let item, let directive): add(item, to: directive)
    case .removing(let item, let directive): remove(item, from: directive)
    case .droppingException(let key):
      service.sandbox.exceptions.removeAll { $0.key == key }
      changesSandbox = true
    case .user(let name): service.identity = .account(Sourced(name, Self.origin))
    case .writes(let path):
      if !service.writablePaths.contains(where: { $0.value == path }) {
        service.writablePaths.append(Sourced(path, Self.origin))
      }
      requireStaticUser()
    case .runtimeDirectory(let name): service.runtimeDirectory = Sourced(name, Self.origin)
    case .home: setHome()
    }
  }

  private mutating func lift(_ restriction: Restriction) {
    let exception = Self.exception(lifting: restriction)
    if Hardening.isCancelledByDynamicUser(exception) { requireStaticUser() }
    let count = service.sandbox.exceptions.count
    service.sandbox.exceptions.removeAll { $0.directive.value == restriction.directive }
    changesSandbox = changesSandbox || service.sandbox.exceptions.count < count
    // Where only an exception or the dynamic user has brought the restriction, the preset needs no exception.
    let preset = Hardening.preset(named: service.sandbox.preset.value)
    let presetValue = preset?.settings.first { $0.directive == restriction.directive }?.values.last
    guard restriction.isInForce(withValue: presetValue) else { return }
    service.sandbox.exceptions.append(exception)
    changesSandbox = true
  }

  /// Allows an item by taking it out of `DIRECTIVE-`, or else by adding it to `DIRECTIVE+`.
  private mutating func add(_ item: String, to directive: String) {
    changesSandbox = true
    var exceptions = service.sandbox.exceptions
    defer { service.sandbox.exceptions = exceptions }
    let own = exceptions.indices.filter { exceptions[$0].directive.value == directive }
    if let index = own.first(where: {
      exceptions[$0].operation == .remove && exceptions[$0].itemTexts.contains(item)
    }) {
      exceptions[index].removeItem(item)
      if exceptions[index].values.isEmpty { exceptions.remove(at: index) }
      return
    }
    guard let index = own.first(where: { exceptions[$0].operation == .add }) else {
      var exception = Self.makeException(
        for: directive, value: item, reason: Self.reason(for: item, in: directive))
      exception.operation = .add
      exceptions.append(exception)
      return
    }
    // A line that begins with `~` forbids its items, and one of `DeviceAllow=` holds a single rule.
    if let last = exceptions[index].values.last?.value, !last.hasPrefix("~"), directive != "DeviceAllow" {
      exceptions[index].values[exceptions[index].values.count - 1].value += " " + item
    } else {
      exceptions[index].values.append(Sourced(item, Self.origin))
    }
    let isFromProfile = exceptions[index].directive.origin != Self.origin
    exceptions[index].reason.value +=
      isFromProfile ? "; " + Self.reason(for: item, in: directive) : " and " + item
  }

  /// Takes an item out of a list, by adding it to `DIRECTIVE-`.
  private mutating func remove(_ item: String, from directive: String) {
    changesSandbox = true
    let exceptions = service.sandbox.exceptions
    guard
      let index = exceptions.firstIndex(where: { $0.directive.value == directive && $0.operation == .remove })
    else {
      var exception = Self.makeException(for: directive, value: item, reason: "needs \(item)")
      exception.operation = .remove
      return service.sandbox.exceptions.append(exception)
    }
    guard !exceptions[index].itemTexts.contains(item) else { return }
    service.sandbox.exceptions[index].values.append(Sourced(item, Self.origin))
    service.sandbox.exceptions[index].reason.value += " and " + item
  }

  private mutating func requireStaticUser() {
    guard service.user == nil, let name = service.dynamicUser else { return }
    service.identity = .account(Sourced(name, Self.origin))
  }

  private mutating func setHome() {
    guard let variable = VariableName("HOME"), let name = Name("home") else { return }
    if service.state.isEmpty {
      let path = Sourced(service.name.value.description, Self.origin)
      service.state = [StateDirectory(name: Sourced(name, Self.origin), path: path, size: nil)]
    }
    homeDirectory = service.state[0]
    service.environment.append(
      EnvironmentEntry(name: Sourced(variable, Self.origin), value: service.state[0].hostPath))
  }

  private static func reason(for item: String, in directive: String) -> String {
    switch directive {
    case "SystemCallFilter": "calls \(item)"
    case "RestrictAddressFamilies": "opens sockets of \(item)"
    case "DeviceAllow": "opens \(item.prefix { $0 != " " })"
    case "ExecPaths": "runs programs in \(item)"
    default: "needs \(item)"
    }
  }

  private static func makeException(for directive: String, value: String, reason: String) -> Sandbox.Exception
  {
    Sandbox.Exception(
      directive: Sourced(directive, origin), values: [Sourced(value, origin)], reason: Sourced(reason, origin)
    )
  }
}
