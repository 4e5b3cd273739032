import Bundles
import Requirements
import Testing

/// `deploy` relays the help of a refusal where the rule's remedy allows it.
struct RemedyTests {
  @Test(.requires(.openSSL), arguments: InstallTests.unfit.indices)
  func `help that is relayed names no option of the installer`(index: Int) throws {
    let (code, _, spoil) = InstallTests.unfit[index]
    let rule = try #require(NodeRule(rawValue: code))
    try Demo.with { demo in
      var draft = Demo.draft(1)
      try spoil(demo, &draft)
      let bundle = try demo.write(draft.bytes(demo.signer), "unfit")
      let lines = demo.run("check", bundle, "--secrets", demo.secrets, "--json").errors.split(separator: "\n")
      let help = try #require(lines.first { $0.contains(code) }).split(separator: "\"help\":").dropFirst()
        .joined()
      #expect(rule.remedy != .asTold || !help.contains("--"), "\(help)")
    }
  }
}
