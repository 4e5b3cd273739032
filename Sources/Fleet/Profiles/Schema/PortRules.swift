internal import Diagnostics

/// The rules for ranges of ports.
enum PortRules {
  static let all: [Rule] = [rangeAsPort]

  static let rangeAsPort: Rule = Rule(
    "PR200", "range-as-port",
    finds: "A range of ports in a reference, a probe, a step or a socket, or in a service with `try-first`.",
    why: "Each of these needs one port number, and imagegen cannot know which one the program uses.",
    example: "ports: {data: {tcp: 30000-30100}}\nhealth: {ready: {tcp: data}}",
    instead: "ports: {control: {tcp: 21}, data: {tcp: 30000-30100}}\nhealth: {ready: {tcp: control}}")
}
