import Artifacts
import Testing

@testable import NixEmission

@Suite struct OutlineTests {
  private let module = """
    { lib, ... }:
    {
      # A remark.
      networking = {
        hosts."127.0.0.2" = lib.mkForce [ ];
        firewall.extraInputRules = ''
          ip saddr 10.0.0.0/8 tcp dport { 2379, 2380 } accept

          udp dport 53 accept
        '';
      };
      inputs = 1;
      boot.kernelParams = [
        "a=b"
        "c"
      ];
    }
    """

  private func outline(_ text: String) -> NixOutline { NixOutline(Array(text.utf8)) }

  @Test func `options have their names and their values`() {
    let outline = outline(module)
    #expect(outline.has(["networking", "hosts", "127.0.0.2"]) && outline.has(["boot", "kernelParams"]))
    #expect(
      outline.string(at: ["networking", "firewall", "extraInputRules"])?.hasSuffix("53 accept\n") == true)
    #expect(outline.values.count == 4)
    #expect(outline.others.isEmpty)
    #expect(FirewallPorts(in: outline).open.names == ["tcp 2379", "tcp 2380", "udp 53"])
  }

  @Test(
    arguments: [
      ("\"c\"", "\"d\"", ["boot", "kernelParams"]),
      // An empty line of a text is part of it.
      ("accept\n\n", "accept\n", ["networking", "firewall", "extraInputRules"]),
      ("inputs = 1", "inputs = 2", ["inputs"]),
    ])
  func `a changed value is a changed option`(old: String, new: String, path: [String]) {
    let other = outline(module.replacing(old, with: new))
    #expect(other.differences(from: outline(module)) == [path])
  }

  @Test func `comments and empty lines between options change nothing`() {
    let other = outline(
      module.replacing("# A remark.", with: "# Another.\n").replacing("  inputs", with: "\n  inputs"))
    #expect(other.differences(from: outline(module)).isEmpty)
  }
}
