public import Diagnostics

/// Where a key that spares clients an outage does not fit the service.
public enum OutageRules {
  /// All of them, in order of code.
  static let all: [Rule] = [unfitTwin, sharedData, unfitSocket]

  static let unfitTwin: Rule = Rule(
    "PR109", "twin-not-possible",
    finds: "`try-first` in a service that cannot run twice on one node.",
    why: """
      The trial instance runs beside the service, so it needs other ports. imagegen can only move a port that the program gets \
      by a reference or as a socket.
      """,
    example: "try-first: true\ncommand: [{program: server}, --port, \"8000\"]",
    instead: "try-first: true\ncommand: [{program: server}, --port, {port: web}]")
  public static let sharedData: Rule = Rule(
    "PR110", "twin-shares-data", .warning,
    finds: "`try-first` in a service with `state` or `writes`.",
    why: """
      The trial instance has the same user and the same directories. A program that migrates its data when it starts changes it \
      under the old release, even if the trial instance then fails. One that locks its data never becomes ready.
      """,
    example: "try-first: true\nstate: {data: 1GiB}",
    instead: "state: {data: 1GiB}\nvalidate: [{program: server}, --check]",
    ignoreWhen: "Several processes can share the data, as the workers of gunicorn share uploads and SQLite.")
  static let unfitSocket: Rule = Rule(
    "PR111", "socket-not-possible",
    finds:
      "`socket` on a port of a service that cannot take it, or whose only health check connects to that port.",
    why: """
      systemd passes a socket to one running service whose unit names it. It takes connections while that service is \
      down, so a node would keep a broken release.
      """,
    example: "ports: {web: {tcp: 8000, socket: true}}\nhealth: {ready: {tcp: web}}",
    instead: "ports: {web: {tcp: 8000, socket: true}}\nhealth: {ready: {http: web}}")
}
