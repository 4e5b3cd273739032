import BundleEmission
import DebianInstallation
import Diagnostics
import DiskPlanning
import FleetRules
import Hardening
import Host
import NetbootEmission
import NixEmission
import NodeFiles
import NodeUnits
import Pipeline
import Profiles
import ProgramSources
import Testing
import YAMLSources

/// Every rule that a profile can break has a case.
@Suite struct CoverageTests {
  static let catalogues: [[Rule]] = [
    YAMLRules.all, ProfileRules.all, ContentRules.all, MeaningRules.all, ShippingRules.all, FleetRules.all,
    HardeningRules.all,
    NodeUnitRules.all, NodeFileRules.all, DiskRules.all, NixRules.all, NetbootRules.all, SystemRules.all,
    BundleRules.all,
    PipelineRules.all,
  ]

  /// Rules that no profile reaches, and why. Each has tests in its own room.
  static let unreachable = [
    "PR005": "a file of that size is refused before it is read as YAML: PR034, see GeneratedTests",
    "PR007": "100,000 values are no file for a repository: see GeneratedTests",
    "PR034": "a file over 1 MiB is no file for a repository: see GeneratedTests",
    "PR083": "the grammar of an exception's value refuses control characters: PR022",
    "PR091": "the grammar of variables and directives refuses line breaks: PR022",
    "PR094": "the grammar of variables refuses line breaks: PR022",
    "PR095": "YAML refuses a key that stands twice: PR012",
    "PR096": "a toml that is no mapping is refused when it is resolved: PR021",
    "PR132": "16 KiB of keys are no file for a repository: see Tests/Output/CloudInit",
    "NX001": "YAML refuses NUL: PR004",
    "NX012": "services become units of type service, which NixOS takes",
    "NX020": "a build looks for the program on its host, and check does not: see FlakeTests of NixEmission",
    "NX044": "the command line says where secrets are: see Tests/Fleet/Inputs",
    "NX045": "it depends on the date: see Tests/Fleet/Inputs",
    "NX053": "install reports it too: see Tests/Output/Builds/test_installation.py",
    "NB049": "publish alone knows the root: see Tests/Netboot/BootServer/test_loaders.py",
    "NB061": "publish alone knows the server's networks: see Tests/Netboot/BootServer/test_dhcp.py",
    "NB062": "publish alone knows the loaders: see Tests/Netboot/BootServer/test_dhcp.py",
    "NB063": "publish alone knows the loaders: see Tests/Netboot/BootServer/test_dhcp.py",
    "NB064": "publish alone knows the server's cards: see Tests/Netboot/BootServer/test_dhcp.py",
    "NB065": "publish alone knows the mode of DHCP: see Tests/Netboot/BootServer/test_dhcp.py",
    "NB066": "publish alone knows the server's address: see Tests/Netboot/BootServer/test_dhcp.py",
    "NB075": "publish alone knows the root: see Tests/Netboot/BootServer/test_loaders.py",
    "NB076": "publish alone knows the root: see Tests/Netboot/BootServer/test_loaders.py",
    "NB077": "publish alone knows the root: see Tests/Netboot/BootServer/test_loaders.py",
    "NB006": "publish reads the image, and check does not: see PublishImageTests",
    "NB007": "it is no longer reported",
    "NB008": "publish makes the image, and check does not: see PublishImageTests",
    "NB009": "publish reads the image, and check does not: see PublishImageTests",
    "NB037": "publish alone is told so: see SignedChainTests",
    "NB040": "publish alone knows who gives addresses: see PublishTests",
    "NB041": "publish makes the image, and check does not: see RackTests",
    "NB043": "publish makes the image, and check does not: see RackTests",
    "NB044": "publish alone knows who gives addresses: see RackTests",
    "NB045": "deploy asks machines: see ClusterGuardTests and Tests/VM/machines-nixos",
    "NB046": "only a running installation fails",
    "NB047": "publish alone arms nodes: see RackTests",
    "NB048": "build reads its previous results, and check does not: see Tests/Output/Builds",
    "NB050": "only `image` asks for an image: see Tests/Provisioning/Images",
    "NB055": "only an installation asks for it: see PortableInstallerTests",
    "NB056": "only a node that is to be installed needs it: see SourceTests and Tests/Tool/Commands",
    "NB057": "only an installation is given a mirror: see SourceTests",
    "NB058": "only the build of a root file system asks mirrors: see Tests/VM/machines-virtual",
    "NB060": "publish reads the image, and check does not: see Tests/Output/NixosServers",
    "NB070": "publish knows the boot image's kernel, and check does not: see Tests/Disks/Guard",
    "CE045": "build reads its previous results, and check does not: see BuiltSecretTests",
    "FL088": "check runs no build step: see Tests/Output/Shipping",
    "FL138": "check downloads nothing: see Tests/Tool/Commands",
    "FL089": "check runs no build step: see Tests/Output/Shipping",
    "FL099": "check runs no build step: see Tests/Output/Shipping",
    "FL110": "check gets no image: see Tests/Output/Shipping",
    "FL111": "check gets no image: see Tests/Output/Shipping",
    "BU001": "checking builds with a key of its own: whether a release key is there is no matter of profiles",
    "BU003": "a bundle over its limits needs thousands of files",
    "BU004": "nothing that profiles can ask for is of a kind that bundles do not have",
    "BU006": "checking builds with a key of its own: see CosigningTests",
    "BU007": "checking takes no signatures along: see CosigningTests",
  ]

  @Test func everyReachableRuleHasACase() throws {
    let fired = try Self.firedCodes()
    for rule in Self.catalogues.joined() where Self.unreachable[rule.code.description] == nil {
      #expect(fired.contains(rule.code.description), "no case fires \(rule.code) (\(rule.name))")
    }
  }

  @Test func nothingUnreachableIsReached() throws {
    let fired = try Self.firedCodes()
    let known = Set(Self.catalogues.joined().map(\.code.description))
    for (code, reason) in Self.unreachable.sorted(by: { $0.key < $1.key }) {
      #expect(known.contains(code), "\(code) is no rule")
      #expect(!fired.contains(code), "\(code) has a case, and is said not to be reached: \(reason)")
    }
  }

  /// The codes in brackets in all expected texts, which `GoldenTests` holds to what is really said.
  private static func firedCodes() throws -> Set<String> {
    var codes: Set<String> = []
    for golden in GoldenCase.all {
      for line in try golden.expected().split(separator: "\n") {
        for severity in Severity.allCases {
          guard let mark = line.firstRange(of: "\(severity.rawValue)[") else { continue }
          codes.insert(String(line[mark.upperBound...].prefix { $0 != "]" }))
        }
      }
    }
    return codes
  }
}
