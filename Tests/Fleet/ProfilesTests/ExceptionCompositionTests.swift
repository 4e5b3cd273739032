import FleetModel
import Testing

/// A node's override of a service whose sandbox has `SystemCallFilter+` and `UMask`.
@Suite struct ExceptionCompositionTests {
  @Test(arguments: [
    (
      "SystemCallFilter+: {value: [bpf], reason: b}", ["SystemCallFilter+ @chown bpf: a; b", "UMask 0022: a"]
    ),
    ("SystemCallFilter+: {reason: b}", ["SystemCallFilter+ @chown: b", "UMask 0022: a"]),
    ("SystemCallFilter+: null", ["UMask 0022: a"]),
    (
      "SystemCallFilter-: {value: kill, reason: b}",
      ["SystemCallFilter+ @chown: a", "SystemCallFilter- kill: b", "UMask 0022: a"]
    ),
    ("SystemCallFilter=: {value: read, reason: b}", ["SystemCallFilter= read: b", "UMask 0022: a"]),
    ("UMask: {value: '0027'}", ["SystemCallFilter+ @chown: a", "UMask 0027: a"]),
    ("UMask=: {value: '0027', reason: b}", ["SystemCallFilter+ @chown: a", "UMask= 0027: b"]),
  ])
  func `additions add up, and a whole value replaces them`(override: String, expected: [String]) throws {
    let fleet = try WrittenFleet(
      networks: "{lan: {cidr: 10.0.0.0/24}}", ports: "{}", text: "{}",
      nodes: ["node01": "addresses: {lan: 10.0.0.1}\noverride: {app: {sandbox: {except: {\(override)}}}}"],
      service:
        "sandbox: {except: {SystemCallFilter+: {value: '@chown', reason: a}, UMask: {value: '0022', reason: a}}}"
    )
    let exceptions = try #require(try fleet.node("node01").services.first).sandbox.exceptions
    #expect(
      exceptions.map { "\($0.key) \($0.values.map(\.value).joined(separator: " ")): \($0.reason.value)" }
        == expected)
  }
}
