/// The keys at the top of `services/NAME.yaml`.
enum ServiceKeys {
  static let start: Field = .init(
    "start", type: .object(StartKeys.schema), summary: "How the service starts and restarts.",
    example: "{type: notify, timeout: 2min}")

  static let ports: Field = .init(
    "ports", type: .map(key: Grammar.name, value: .variants(PortKeys.variants)),
    summary: "Ports it listens on, by name.", example: "{api: {tcp: 2379, from: [clients]}}")
}
