import Testing

@testable import NixEmission

@Suite struct FollowedInputTests {
  @Test func `an input depends on all that its own inputs follow`() throws {
    let locked = #""locked": {"narHash": "x"}, "original": {"type": "path"}"#
    let text = """
      {"version": 7, "root": "root", "nodes": {
        "root": {"inputs": {"app": "app", "tools": "tools", "base": "base", "other": "other"}},
        "app": {\(locked), "inputs": {"library": "library"}},
        "library": {\(locked), "inputs": {"compiler": ["tools", "compiler"], "loop": ["app"]}},
        "tools": {\(locked), "inputs": {"compiler": ["base"]}},
        "base": {\(locked)}, "other": {\(locked)}}}
      """
    let lock = try FlakeLock(Array(text.utf8))
    #expect(lock.inputs(followedBy: "app") == ["app", "tools", "base"])
    #expect(lock.inputs(followedBy: "tools") == ["base"])
    #expect(lock.inputs(followedBy: "other").isEmpty)
  }
}
