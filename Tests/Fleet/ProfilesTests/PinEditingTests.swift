import Diagnostics
import FleetModel
import Testing

@testable import Profiles

/// Pins in the text of a fleet.yaml.
@Suite struct PinEditingTests {
  private let pin = FlakeInput.Pin(revision: "bbb", narHash: "sha256-b+/=", lastModified: 2)

  private func edit(_ text: String, _ names: String...) throws -> String? {
    let origin = Origin.standard("test")
    let inputs = try names.compactMap { name in
      FlakeInput(
        name: Sourced(try #require(Name(name)), origin), github: Sourced("NixOS/" + name, origin),
        branch: Sourced("main", origin), pin: Sourced(pin, origin),
        follows: [])
    }
    return PinEditing(Array(text.utf8))?.setting(inputs).map { String(decoding: $0, as: UTF8.self) }
  }

  @Test func `only the values change`() throws {
    let text = """
      fleet: {name: a}  # kept

      inputs:
        one: {github: x/y, rev: aaa, nar-hash: "sha256-a", last-modified: 1, follows: [two]}  # kept
        two:
          github: x/z
          rev: 'aaa'  # kept
          last-modified: 1

          nar-hash: sha256-a
      # kept
      defaults: {}
      """
    let wanted = text.replacing("'aaa'", with: "bbb").replacing("aaa", with: "bbb")
      .replacing("\"sha256-a\"", with: "sha256-b+/=").replacing("sha256-a\n", with: "sha256-b+/=\n")
      .replacing("last-modified: 1", with: "last-modified: 2")
    #expect(try edit(text, "one", "two") == wanted)
  }

  @Test(arguments: [
    (
      "inputs: {one: {github: x/y}}\n",
      "inputs: {one: {github: x/y, rev: bbb, nar-hash: sha256-b+/=, last-modified: 2}}\n"
    ),
    (
      "inputs:\n  one:\n    github: x/y  # a\n\n# b\na: 1",
      "inputs:\n  one:\n    github: x/y  # a\n    rev: bbb\n    nar-hash: sha256-b+/=\n    last-modified: 2\n\n# b\na: 1"
    ),
    (
      "inputs:\n  one:\n    github: x/y\n    rev:\n",
      "inputs:\n  one:\n    github: x/y\n    rev: bbb\n    nar-hash: sha256-b+/=\n    last-modified: 2\n"
    ),
    (
      "inputs:\r\n  one:\r\n    github: x/y\r\n",
      "inputs:\r\n  one:\r\n    github: x/y\r\n    rev: bbb\r\n    nar-hash: sha256-b+/=\r\n    last-modified: 2\r\n"
    ),
  ]) func `missing pins are added in the form that is there`(text: String, wanted: String) throws {
    #expect(try edit(text, "one") == wanted)
  }

  @Test func `inputs that imagegen chose are written out`() throws {
    let entry = "{github: NixOS/new, ref: main, rev: bbb, nar-hash: sha256-b+/=, last-modified: 2}"
    #expect(try edit("fleet: {name: a}", "new") == "fleet: {name: a}\ninputs: {new: \(entry)}")
    #expect(
      try edit("inputs:\n  one: {github: x/y}\na: 1\n", "new")
        == "inputs:\n  one: {github: x/y}\n  new: \(entry)\na: 1\n")
  }

  @Test func `a text without room for them is not changed`() throws {
    #expect(try edit("inputs: {}\n", "new") == nil)
    #expect(try edit("- a", "new") == nil)
  }
}
