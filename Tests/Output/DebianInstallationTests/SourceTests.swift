import Diagnostics
import FleetModel
import Testing

@testable import DebianInstallation

/// Where an installed Debian gets packages and the time. Tests/Provisioning/Images reads the sources of real images.
@Suite struct SourceTests {
  private static let mirror: String = "http://m.example/debian"
  private static let snapshot: String = "https://snapshot.debian.org/archive/debian/20260101T000000Z"

  private func options(_ mirror: RootOptions.Mirror?) -> RootOptions {
    var options = RootOptions()
    options.mirror = mirror
    return options
  }

  private func sources(_ mirror: RootOptions.Mirror?, _ profile: String = "") throws -> PackageSources {
    PackageSources(try #require(try ProfiledNode(profile).node).mirrors, mirror)
  }

  @Test func `a mirror stays the main source, beside Debian's security updates`() throws {
    let sources = try sources(.url(Self.mirror))
    #expect(sources.kept == .url(Self.mirror))
    #expect(
      [sources.keptSecurity, sources.buildSecurity] == [Mirrors.debianSecurity, Mirrors.debianSecurity])
  }

  @Test func `the profile names the node's sources, whatever the build uses`() throws {
    let own = try sources(.url(Self.snapshot), "mirrors: {main: \"\(Self.mirror)\"}")
    #expect(own.kept == .url(Self.mirror) && own.build == .url(Self.snapshot))
    #expect(own.buildSecurity == "https://snapshot.debian.org/archive/debian-security/20260101T000000Z")
    #expect(own.keptSecurity == Mirrors.debianSecurity)
    #expect(try sources(nil, "mirrors: {security: \"http://s.example\"}").keptSecurity == "http://s.example")
    #expect(try sources(nil, "mirrors: {security: false}").keptSecurity == nil)
  }

  @Test(arguments: [
    ("deb \(mirror) trixie main", true),
    ("deb \(mirror) trixie main\n# deb \(mirror) trixie-security main", true),
    ("deb \(mirror)-security trixie main", true),
    ("deb \(mirror) trixie main\ndeb \(mirror) trixie-security main", false),
    ("Types: deb\r\nURIs: \(mirror)\r\nSuites: trixie trixie-security\r\n", false),
  ])
  func `a file of sources gets the security suite unless it has one`(text: String, isAdded: Bool) throws {
    #expect((try sources(.sources(text)).keptSecurity != nil) == isAdded)
  }

  @Test func `only a snapshot that the node keeps gets a warning`() throws {
    func codes(_ profile: String) throws -> [String] {
      try ProfiledNode(profile).system().warnings(with: options(.url(Self.snapshot))).diagnostics.map(
        \.code.description)
    }
    #expect(try codes("") == ["NB057"])
    #expect(try codes("mirrors: {main: \"\(Mirrors.debian)\"}") == [])
  }

  @Test(arguments: [
    ("names: dns", "", "no time server and no Debian mirror"),
    ("gateway: 10.0.0.1", "", "no time server and no Debian mirror"),
    ("dns: [10.0.0.1]", "", "no time server and no Debian mirror"),
    ("ntp: [10.0.0.1]", "", "no Debian mirror"),
    ("ntp: [10.9.0.1]", "http://10.0.0.2:3142/debian", "no time server"),
    ("ntp: [10.0.0.1]", "http://10.0.0.2:3142/debian", ""), ("dns: [10.0.0.1], ntp: [time.lan]", mirror, ""),
    ("gateway: 10.0.0.1, dns: [10.0.0.1]", "", ""),
  ])
  func `a node that can reach no time server or mirror gets a warning`(
    network: String, main: String, lack: String
  ) throws {
    let system = try ProfiledNode(network: network, main.isEmpty ? "" : "mirrors: {main: \"\(main)\"}")
      .system()
    let said: [String] = system.warnings(with: RootOptions()).diagnostics.map {
      String($0.message.prefix { $0 != "," })
    }
    #expect(said == (lack.isEmpty ? [] : ["n1 can reach " + lack]))
  }

  @Test func `DHCP counts as a way out`() throws {
    #expect(
      try ProfiledNode(network: "names: dns", address: "dhcp").system().warnings(with: RootOptions())
        .diagnostics.isEmpty)
  }

  @Test func `the text of a mirror's file names the root, and stays out of the arguments`() throws {
    let profiled = try ProfiledNode()
    let recipes: [RootRecipe] = try [
      "deb http://u:secret@a.example trixie main", "deb http://b.example trixie main",
    ].map {
      RootRecipe(
        try profiled.system(), release: try #require(profiled.release), kernel: "linux", isVirtual: false,
        options(.sources($0)))
    }
    #expect(recipes[0].name != recipes[1].name && !recipes[0].command.joined().contains("secret@"))
  }

  @Test(arguments: [("chrony", true), ("", false)])
  func `a replaced package yields only to the node's own`(own: String, yields: Bool) throws {
    let profiled = try ProfiledNode("packages: [\(own)]\nreplaces-packages: [ntpsec, systemd-timesyncd]")
    let recipe = RootRecipe(
      try profiled.system(), release: try #require(profiled.release), kernel: "linux", isVirtual: false,
      RootOptions())
    let lines = try #require(recipe.files["settings"]).split(separator: "\n")
    #expect(lines.contains { $0.hasPrefix("packages=") && $0.contains("systemd-timesyncd") } != yields)
    #expect(lines.contains("yielding=systemd-timesyncd") == yields)
  }

  @Test(arguments: [
    ("", "serial --unit=0 --speed=115200"), ("console=ttyS1,57600n8", "serial --unit=1 --speed=57600"),
    ("console=ttyS0", "serial --unit=0 --speed=9600"), ("console=tty0", nil),
  ])
  func `GRUB uses the kernel's serial line`(argument: String, command: String?) throws {
    let node = try #require(
      try ProfiledNode(argument.isEmpty ? "" : "kernel: {arguments: [\"\(argument)\"]}").node)
    #expect(GRUBSettings(node).serialCommand == command)
  }
}
