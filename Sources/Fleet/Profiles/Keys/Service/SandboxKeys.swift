/// The keys of a service's `sandbox`.
enum SandboxKeys {
  static let schema: ObjectSchema = .init("a sandbox", keys: [preset, except])

  static let preset: DefaultedKey<String> = .init(
    "preset", type: Grammar.name.scalarType,
    summary: "Name of the preset. Use `application` for a program that was not written for a sandbox.",
    default: "network-daemon", origin: "sandbox.preset", example: "container-host")

  static let except: Field = .init(
    "except", type: .map(key: exceptionName, value: .object(SandboxExceptionKeys.schema)),
    summary: """
      Directives that differ from the preset, each with a reason. For a list, `DIRECTIVE+` adds, \
      `DIRECTIVE-` removes and `DIRECTIVE=` replaces.
      """,
    example: "{PrivateDevices: {value: no, reason: opens /dev/kvm}}")

  private static let exceptionName: ScalarType = .init(
    "a systemd directive such as ProtectSystem or SystemCallFilter+", pattern: "^[A-Z][A-Za-z0-9]*[+=-]?$",
    keepsListOperator: true
  ) { Grammar.directive.accepts(ListOperator.split($0).name) }
}
