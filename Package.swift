// swift-tools-version: 6.2
import Glibc
import PackageDescription

/// What the scripts build instead of the whole package.
enum Variant: String {
  /// For `scripts/build`: the tool as it is packaged, and the tests of those same modules.
  case optimised
  /// For `scripts/compile`: the tool and the tests, as fast as they compile.
  case unoptimised
  /// The installer of the unoptimised build. It is static too, and compiles in a third of the time.
  case unoptimisedInstaller = "unoptimised-installer"
  /// For `Tests/Soak/fuzz`.
  case fuzzer
}
let variant: Variant? = Context.environment["IMAGEGEN_BUILD"].flatMap(Variant.init)

/// Settings of every Swift target: language mode 6, and no unsafe code unmarked.
let language: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .strictMemorySafety(),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]

/// The optimised build warns about slow expressions. That depends on the machine, so its warnings are not errors, and
/// scripts/checks/compiler-warnings judges them in CI.
let warnings: SwiftSetting =
  variant == .optimised
  ? .unsafeFlags(["-Xfrontend", "-warn-long-expression-type-checking=1000"]) : .treatAllWarnings(as: .error)
let strict: [SwiftSetting] = language + [warnings]

/// The last part of `SUBJECT/MODULE`.
func name(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

/// A Swift module in Sources/SUBJECT/MODULE. A test compares its imports with this list and with
/// docs/architecture.md. Tests can look inside it in a release too, so that they use the modules of the first run.
///
/// - Parameter resources: Whether it has a directory `Resources`, whose scripts and Nix modules Plugins/Resources embeds.
func module(_ path: String, _ dependencies: [String] = [], resources: Bool = false) -> Target {
  .target(
    name: name(path), dependencies: dependencies.map { .byName(name: $0) }, path: "Sources/" + path,
    exclude: resources ? ["Resources"] : [],
    swiftSettings: strict + [.unsafeFlags(["-enable-testing"], release)],
    plugins: resources ? ["Resources"] : nil)
}

/// The modules that the on-node installer consists of. Embedded Swift modules cannot be imported by ordinary ones, and
/// several of them repeat each other's code. So the installer is one module, made of links to these modules' directories.
/// Its sources import the modules by name as usual, and each name means an empty module (Sources/Node/CInstallerStart).
let installerModules = [
  "BundleReading", "Bundles", "Compression", "Digests", "Encodings", "Installer", "InstallerCalls",
]

/// In a release the installer is Embedded Swift and static, so that one file runs on any Linux; a debug build of the
/// same sources is ordinary Swift.
let release: BuildSettingCondition = .when(configuration: .release)
let embedded = [
  "-enable-experimental-feature", "Embedded", "-wmo", "-no-emit-module-separately-wmo",
  "-enforce-exclusivity=unchecked",
]

/// What copies code for speed, most of the work being libcrypto's and the disk's. Inlining stays: a manifest of a
/// thousand files is read in a quarter of the time for an eighth more of program.
let smaller = [
  "-sil-disable-pass=closure-specialize", "-sil-disable-pass=function-signature-opts", "-inline-threshold=0",
  "-enable-machine-outliner=always", "-machine-outliner-reruns=5",
]

let moduleAliases: [String] = installerModules.flatMap { ["-module-alias", "\($0)=Own\($0)"] }
/// With one object file for the whole module, the optimiser finds repeated code across source files.
let sizeFlags: [String] =
  ["-Osize", "-Xfrontend", "-enable-single-module-llvm-emission"] + smaller.flatMap { ["-Xllvm", $0] }
let optimiserFlags: [String] = variant == .unoptimisedInstaller ? ["-Onone"] : sizeFlags
let installerFlags: [SwiftSetting] = [
  .unsafeFlags(["-suppress-warnings"] + moduleAliases),
  .unsafeFlags(embedded + optimiserFlags, release),
]

/// As strict as the modules themselves, whose warnings are errors already. Importing an empty module would be one.
let strictInstaller: [SwiftSetting] = language + installerFlags

/// The folder with the Unicode tables that strings of Embedded Swift need: beside the compiler on PATH, but not
/// where the linker looks.
let embeddedTables: String = {
  for folder in (Context.environment["PATH"] ?? "").split(separator: ":") {
    guard let program = realpath("\(folder)/swiftc", nil) else { continue }
    defer { free(program) }
    let path = String(cString: program).split(separator: "/").dropLast(2).joined(separator: "/")
    return "/\(path)/lib/swift/embedded/x86_64-unknown-linux-gnu"
  }
  return "."
}()

/// Static, and without what is never reached.
let staticLink = [
  "-enable-experimental-feature", "Embedded", "-use-ld=lld", "-Xclang-linker", "-static", "-Xclang-linker",
  "-nostartfiles", "-Xlinker", "--gc-sections", "-Xlinker", "-s", "-Xlinker", "-T", "-Xlinker",
  Context.packageDirectory + "/Sources/Node/CInstallerStart/sections.ld", "-L" + embeddedTables,
  "-lswiftUnicodeDataTables", "-lm",
  // Embedded objects do not name the libraries of their modules.
  "-lsodium", "-lzstd",
]

/// scripts/lib/compiler fills this directory with links to the archives of the C libraries. The linker looks there first and so
/// links them into a release, which then needs no packages: libarchive's would bring 42 MB for formats that boot images do
/// not use. With `pkgConfig` in a target, the linker would look elsewhere first.
let staticLibraries = Context.packageDirectory + "/.build/static"

/// The tests of one module, in Tests/SUBJECT/MODULETests.
func tests(of path: String, _ dependencies: [String] = []) -> Target {
  .testTarget(
    name: name(path) + "Tests", dependencies: ([name(path)] + dependencies).map { .byName(name: $0) },
    path: "Tests/\(path)Tests", swiftSettings: strict)
}

/// Code that the tests of several modules share.
func shared(_ name: String, _ dependencies: [String] = []) -> Target {
  .target(
    name: name, dependencies: dependencies.map { .byName(name: $0) }, path: "Tests/Support/" + name,
    swiftSettings: strict)
}

let package = Package(
  name: "imagegen",
  products: [
    .executable(name: "imagegen", targets: ["imagegen"]),
    .executable(name: "imagegen-install", targets: ["imagegen-install"]),
  ],
  targets: [
    // Base: what every module may use
    module("Base/Diagnostics"),
    module("Base/Encodings"),
    module("Base/NixReading"),
    module("Base/Digests", ["CSHA256"]),
    .target(name: "CSHA256", path: "Sources/Base/CSHA256", linkerSettings: [.linkedLibrary("crypto")]),
    module("Base/Host", ["CHost", "Diagnostics", "Digests", "Encodings"]),
    .target(name: "CHost", path: "Sources/Base/CHost"),
    module("Base/Compression", ["CZstd"]),
    .systemLibrary(
      name: "CZstd", path: "Sources/Base/CZstd", providers: [.apt(["libzstd-dev"])]),
    module("Base/Archives", ["CLibArchive", "Compression"]),
    .systemLibrary(
      name: "CLibArchive", path: "Sources/Base/CLibArchive",
      providers: [.apt(["libarchive-dev"])]),
    module("Base/SystemdUnits", ["Diagnostics", "Encodings"]),
    module("Base/Artifacts", ["Diagnostics", "Digests"]),
    module("Base/DiagnosticRendering", ["Diagnostics", "Digests", "Encodings"]),

    // Node: what runs on a node without NixOS
    module("Node/Bundles", ["CSodium", "Digests", "Encodings"]),
    .systemLibrary(
      name: "CSodium", path: "Sources/Node/CSodium",
      providers: [.apt(["libsodium-dev"])]),
    module("Node/BundleReading", ["Bundles", "Compression", "Digests", "InstallerCalls"]),
    module(
      "Node/Installer", ["BundleReading", "Bundles", "Digests", "Encodings", "InstallerCalls"],
      resources: true),
    module("Node/InstallerCalls", ["Bundles", "CInstallerCalls"]),
    .target(
      name: "CInstallerCalls", path: "Sources/Node/CInstallerCalls",
      cSettings: [.unsafeFlags(["-ffunction-sections", "-Os"], release)]),
    .target(
      name: "CInstallerStart", path: "Sources/Node/CInstallerStart", exclude: ["sections.ld"],
      cSettings: [
        .define("IMAGEGEN_ON_NODE", release),
        .unsafeFlags(["-ffunction-sections", "-fdata-sections", "-fno-builtin", "-Os"], release),
      ]),
    .executableTarget(
      name: "imagegen-install",
      dependencies: ["CInstallerCalls", "CInstallerStart", "CSHA256", "CSodium", "CZstd"],
      path: "Sources/Node/imagegen-install", exclude: ["Resources", "modules/Installer/Resources"],
      swiftSettings: strictInstaller, linkerSettings: [.unsafeFlags(staticLink, release)],
      plugins: ["Resources"]),

    // Fleet: what a fleet is: profiles, rules, secrets
    module("Fleet/YAMLSources", ["CLibYAML", "Diagnostics", "Encodings"]),
    .systemLibrary(
      name: "CLibYAML", path: "Sources/Fleet/CLibYAML",
      providers: [.apt(["libyaml-dev"])]),
    module("Fleet/FleetModel", ["Diagnostics", "Digests", "Encodings"]),
    module("Fleet/ProgramSources", ["Bundles", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host"]),
    module(
      "Fleet/Profiles",
      [
        "Bundles", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "NixReading",
        "ProgramSources", "SystemdUnits", "YAMLSources",
      ],
      resources: true),
    module("Fleet/NodeDescriptions", ["Artifacts", "Bundles", "Digests", "Encodings", "FleetModel"]),
    module("Fleet/FleetRules", ["Diagnostics", "FleetModel"]),
    module("Fleet/BringUp", ["Diagnostics", "FleetModel"]),
    module("Fleet/Age", ["CAge", "Encodings"]),
    .target(name: "CAge", path: "Sources/Fleet/CAge", linkerSettings: [.linkedLibrary("sodium")]),
    module("Fleet/SecretStore", ["Age", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host"]),
    module(
      "Fleet/SecretGeneration",
      ["Bundles", "COpenSSL", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "SecretStore"]),
    module(
      "Fleet/SecretKeeping",
      ["Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "SecretGeneration", "SecretStore"]),
    .target(
      name: "COpenSSL", path: "Sources/Fleet/COpenSSL", linkerSettings: [.linkedLibrary("crypto")]),

    // Disks: layouts, planned to the sector
    module("Disks/DiskPlanning", ["Diagnostics", "Digests", "FleetModel"], resources: true),
    module("Disks/DiskGuard", ["Diagnostics", "Digests", "DiskPlanning", "FleetModel"], resources: true),

    // Units: systemd units: syntax, graph, rules, boots
    module("Units/UnitGraphs", ["Diagnostics", "Encodings", "SystemdUnits"]),
    module(
      "Units/UnitLint", ["Diagnostics", "Encodings", "FleetModel", "Hardening", "SystemdUnits", "UnitGraphs"]),
    module("Units/CompanionLint", ["Diagnostics", "Encodings", "SystemdUnits", "UnitGraphs", "UnitLint"]),
    module("Units/Hardening", ["Diagnostics", "FleetModel", "SystemdUnits"]),
    module("Units/BootSimulation", ["Encodings", "SystemdUnits", "UnitGraphs"]),
    module(
      "Units/NodeUnits",
      [
        "Artifacts", "Bundles", "Diagnostics", "Digests", "DiskPlanning", "Encodings", "FleetModel",
        "Hardening", "NodeDescriptions", "SystemdUnits",
      ],
      resources: true),
    module("Units/SandboxAdvice", ["Diagnostics", "FleetModel", "Hardening", "NodeUnits", "SystemdUnits"]),

    // Output: what `build` writes
    module(
      "Output/DebianInstallation",
      [
        "Archives", "Diagnostics", "Digests", "DiskGuard", "DiskPlanning", "Encodings", "FleetModel",
        "NodeUnits", "SystemdUnits",
      ],
      resources: true),
    module(
      "Output/NetbootEmission",
      [
        "Archives", "Artifacts", "Diagnostics", "Digests", "DiskGuard", "Encodings", "FleetModel",
        "NodeDescriptions",
      ],
      resources: true),
    module(
      "Output/BootImages",
      [
        "Archives", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "NetbootEmission",
        "NixOSAnywhere",
      ]),
    module(
      "Output/NodeFiles",
      [
        "Artifacts", "BundleEmission", "Bundles", "Diagnostics", "Digests", "Encodings", "FleetModel",
        "NodeDescriptions", "NodeUnits", "SecretStore", "SystemdUnits",
      ]),
    module("Output/NixOSAnywhere", ["Diagnostics", "DiskPlanning", "Encodings", "FleetModel"]),
    module(
      "Output/NixEmission",
      [
        "Artifacts", "Bundles", "Diagnostics", "Digests", "DiskGuard", "DiskPlanning", "Encodings",
        "FleetModel", "NixOSAnywhere", "NixReading", "NodeDescriptions", "NodeUnits", "ScriptProbes",
        "SecretStore", "SystemdUnits",
      ], resources: true),
    module(
      "Output/BundleEmission",
      ["Artifacts", "Bundles", "Compression", "Diagnostics", "Digests", "Encodings", "FleetModel"]),
    module(
      "Output/Pictures",
      ["BootSimulation", "Diagnostics", "DiskPlanning", "FleetModel", "SystemdUnits", "UnitGraphs"]),
    module(
      "Output/Reports",
      [
        "Artifacts", "Diagnostics", "Encodings", "FleetModel", "NixOSAnywhere", "NodeDescriptions",
        "NodeUnits",
      ]),
    module(
      "Output/Pipeline",
      [
        "Artifacts", "BootSimulation", "BringUp", "BundleEmission", "Bundles", "CompanionLint",
        "DebianInstallation",
        "Diagnostics", "Digests", "DiskPlanning", "Encodings", "FleetModel", "FleetRules", "Hardening",
        "Host", "NetbootEmission", "NixEmission", "NodeDescriptions", "NodeFiles", "NodeUnits", "Pictures",
        "Profiles", "ProgramSources", "Reports", "SandboxAdvice", "SystemdUnits", "UnitGraphs", "UnitLint",
      ]),
    module(
      "Output/OutputStaging",
      ["Artifacts", "Compression", "Diagnostics", "Digests", "Encodings", "Host", "SecretStore"]),
    module(
      "Output/Building",
      [
        "Artifacts", "BootImages", "BundleEmission", "Bundles", "DiagnosticRendering", "Diagnostics",
        "Digests", "Encodings", "FleetModel", "Host", "NetbootEmission", "NixEmission", "NixOSAnywhere",
        "NodeDescriptions", "OutputStaging", "Pipeline", "Profiles", "ProgramSources", "SecretGeneration",
        "SecretKeeping", "SecretStore",
      ], resources: true),
    module("Output/ScriptProbes", ["Encodings", "FleetModel"], resources: true),

    // Netboot: booting from the network
    module("Netboot/NetbootCheck", ["Diagnostics", "FleetModel"]),
    module(
      "Netboot/BootRoots",
      [
        "Bundles", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "NetbootCheck",
        "NetbootEmission", "SecretGeneration", "SecretStore",
      ]),

    // Rollout: releases on running nodes
    module("Rollout/RolloutPlanning", ["Diagnostics", "FleetModel"]),
    module(
      "Rollout/Power", ["Diagnostics", "Encodings", "FleetModel", "Host", "RolloutPlanning", "SecretStore"]),
    module(
      "Rollout/NodeConnections", ["Bundles", "Diagnostics", "Digests", "Encodings", "Host", "ScriptProbes"],
      resources: true),
    module(
      "Rollout/FleetAccess",
      [
        "BringUp", "BundleEmission", "Bundles", "Diagnostics", "Digests", "DiskPlanning", "Encodings",
        "FleetModel", "Host", "NodeConnections", "NodeUnits", "Pipeline", "Profiles", "RolloutPlanning",
        "ScriptProbes", "SecretGeneration", "SecretStore", "SystemdUnits",
      ]),
    module(
      "Rollout/FleetStatus",
      [
        "Bundles", "Diagnostics", "DiskPlanning", "Encodings", "FleetAccess", "FleetModel", "NodeConnections",
        "NodeUnits", "RolloutPlanning", "SecretGeneration", "SecretKeeping", "SecretStore",
      ]),
    module(
      "Rollout/RemoteCommands",
      [
        "Diagnostics", "Encodings", "FleetAccess", "FleetModel", "Host", "NodeConnections", "NodeUnits",
        "Profiles", "RolloutPlanning",
      ]),
    module(
      "Rollout/DiskRepair",
      [
        "Diagnostics", "DiskPlanning", "Encodings", "FleetAccess", "FleetModel", "NodeConnections",
        "RolloutPlanning",
      ]),
    module(
      "Rollout/Deployment",
      [
        "Artifacts",
        "BringUp", "BundleEmission", "Bundles", "Diagnostics", "Digests", "Encodings", "FleetAccess",
        "FleetModel", "Host", "NodeConnections", "NodeDescriptions", "NodeFiles", "NodeUnits", "Pipeline",
        "Profiles", "RolloutPlanning", "SandboxAdvice", "SecretGeneration", "SecretStore", "SystemdUnits",
      ]),

    // Provisioning: installing a system on a machine
    module(
      "Provisioning/SystemAssembly",
      [
        "Building", "DebianInstallation", "Diagnostics", "Encodings", "FleetModel", "Host", "Pipeline",
        "Profiles", "ProgramSources", "SecretStore",
      ]),
    module(
      "Provisioning/PortableInstaller",
      [
        "Archives", "BootImages", "DebianInstallation", "Diagnostics", "Digests", "DiskGuard", "DiskPlanning",
        "Encodings", "FleetModel", "Host", "NetbootEmission", "SystemAssembly",
      ], resources: true),
    module(
      "Provisioning/DiskImages",
      [
        "Archives", "DebianInstallation", "Diagnostics", "Digests", "DiskGuard", "DiskPlanning", "Encodings",
        "FleetModel", "Host", "Pipeline", "PortableInstaller", "Profiles", "ProgramSources", "SecretStore",
        "SystemAssembly",
      ], resources: true),
    module(
      "Provisioning/NetbootPublishing",
      [
        "Archives", "BootImages", "BootRoots", "Building", "DebianInstallation", "Diagnostics", "Digests",
        "DiskGuard", "DiskPlanning", "Encodings", "FleetModel", "Host", "MachineInstallation", "NetbootCheck",
        "NetbootEmission", "Pipeline", "Profiles", "SecretStore", "SystemAssembly", "SystemdUnits",
      ], resources: true),
    module(
      "Provisioning/RackInstallation",
      [
        "Building", "DebianInstallation", "Deployment", "Diagnostics", "DiskGuard", "Encodings",
        "FleetAccess", "FleetModel", "Host", "MachineInstallation", "NetbootEmission", "NetbootPublishing",
        "Pipeline", "Power", "Profiles",
      ]),
    module(
      "Provisioning/MachineInstallation",
      [
        "DebianInstallation", "Deployment", "Diagnostics", "Digests", "DiskGuard", "DiskPlanning",
        "Encodings", "FleetAccess", "FleetModel", "Host", "NetbootEmission", "NixEmission", "NixOSAnywhere",
        "NodeConnections", "Pipeline", "PortableInstaller", "Profiles", "RolloutPlanning", "SecretStore",
      ], resources: true),

    // Rehearsal: a fleet on this machine
    module(
      "Rehearsal/Labs",
      [
        "BootImages", "BootRoots", "BundleEmission", "Bundles", "Diagnostics", "Digests",
        "Encodings", "FleetAccess",
        "FleetModel", "Host", "NetbootCheck", "NetbootEmission", "NetbootPublishing", "NodeUnits", "Pipeline",
        "Profiles", "RolloutPlanning", "SandboxAdvice", "SecretKeeping", "SecretStore", "SystemdUnits",
      ], resources: true),

    // Tool: the command line
    module(
      "Tool/Starters",
      [
        "Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "NodeConnections", "Pipeline",
        "Profiles", "ProgramSources", "SecretStore", "YAMLSources",
      ],
      resources: true),
    module(
      "Tool/NodeImport",
      [
        "Diagnostics", "Encodings", "FleetModel", "FleetRules", "Host", "NetbootEmission",
        "NetbootPublishing", "Pipeline", "Profiles", "ProgramSources", "SecretKeeping", "SecretStore",
      ]),
    module(
      "Tool/UnitInspection",
      [
        "AllRules", "BootSimulation", "CompanionLint", "DiagnosticRendering", "Diagnostics", "Encodings",
        "FleetModel", "Hardening", "Host", "NodeUnits", "Pictures", "Pipeline", "Profiles", "ProgramSources",
        "SystemdUnits", "UnitGraphs", "UnitLint", "YAMLSources",
      ]),
    module(
      "Tool/ChangeReview",
      [
        "Building", "DiagnosticRendering", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host",
        "Pipeline", "Profiles", "ProgramSources", "SecretStore", "SystemdUnits", "UnitGraphs",
        "UnitInspection",
      ]),
    module("Tool/CommandLineKit", ["CGetopt", "Diagnostics"]),
    .target(name: "CGetopt", path: "Sources/Tool/CGetopt"),
    module(
      "Tool/AllRules",
      [
        "BringUp", "BundleEmission", "Bundles", "CompanionLint", "DebianInstallation", "DiagnosticRendering",
        "Diagnostics", "DiskPlanning", "FleetRules", "Hardening", "NetbootCheck",
        "NetbootEmission", "NixEmission", "NodeFiles", "NodeUnits", "Pipeline", "Profiles", "ProgramSources",
        "RolloutPlanning", "SecretGeneration", "SecretStore", "UnitLint", "YAMLSources",
      ]),
    module(
      "Tool/LanguageServer",
      [
        "AllRules", "Building", "DiagnosticRendering", "Diagnostics", "Encodings", "FleetModel", "Host",
        "Pipeline",
        "Profiles", "ProgramSources", "SecretStore", "SystemdUnits", "UnitInspection", "UnitLint",
      ]),
    module(
      "Tool/ImagegenCommands",
      [
        "AllRules", "BootImages", "Building", "ChangeReview", "CommandLineKit", "DebianInstallation",
        "Deployment", "DiagnosticRendering", "Diagnostics", "DiskGuard", "DiskImages", "DiskRepair",
        "Encodings", "FleetAccess", "FleetModel", "FleetStatus", "Host", "Labs", "LanguageServer",
        "MachineInstallation", "NetbootEmission", "NetbootPublishing", "NixOSAnywhere", "NodeConnections",
        "NodeImport", "Pipeline",
        "Power", "Profiles", "ProgramSources", "RackInstallation", "RemoteCommands", "SecretGeneration",
        "SecretKeeping", "SecretStore", "Starters", "UnitInspection",
      ]),
    .executableTarget(
      name: "imagegen", dependencies: ["ImagegenCommands"], path: "Sources/Tool/imagegen",
      swiftSettings: strict + [.define("UNOPTIMISED", .when(configuration: .debug))],
      // Swift's runtime looks through all exported symbols at every start, and nothing needs them.
      linkerSettings: [
        .unsafeFlags(["-static-stdlib", "-L" + staticLibraries, "-Xlinker", "--no-export-dynamic"], release)
      ],
      plugins: ["BuiltCommit"]),
    .plugin(name: "BuiltCommit", capability: .buildTool()),
    .plugin(name: "Resources", capability: .buildTool(), exclude: ["embed"]),

    // Tests of one module each.
    tests(of: "Base/Diagnostics"),
    tests(of: "Base/Encodings", ["SeededRandom"]),
    tests(of: "Base/NixReading", ["SeededRandom"]),
    tests(of: "Base/Digests", ["Host", "Requirements"]),
    tests(of: "Base/Host", ["Diagnostics", "Encodings", "Requirements"]),
    tests(of: "Base/Compression", ["Host", "Requirements"]),
    tests(of: "Base/Archives", ["CLibArchive", "Digests", "Host", "Requirements"]),
    tests(of: "Fleet/YAMLSources", ["Diagnostics", "SeededRandom"]),
    tests(of: "Fleet/FleetModel", ["Diagnostics"]),
    tests(
      of: "Fleet/Profiles",
      [
        "Diagnostics", "Encodings", "FleetModel", "Host", "Repository", "Requirements", "SeededRandom",
        "YAMLSources",
      ]),
    tests(of: "Fleet/NodeDescriptions", ["Artifacts", "FleetModel", "SeededRandom"]),
    tests(of: "Fleet/ProgramSources", ["FleetModel"]),
    tests(of: "Fleet/BringUp", ["Diagnostics", "FleetModel", "SeededRandom"]),
    tests(of: "Fleet/SecretStore", ["FleetModel", "Host", "Requirements"]),
    tests(
      of: "Fleet/SecretGeneration", ["Diagnostics", "FleetModel", "Host", "Requirements", "SecretStore"]),
    tests(
      of: "Base/SystemdUnits",
      ["Diagnostics", "Encodings", "Host", "Repository", "Requirements", "SeededRandom"]),
    tests(
      of: "Units/UnitGraphs",
      ["Diagnostics", "Encodings", "Host", "Repository", "Requirements", "SeededRandom", "SystemdUnits"]),
    tests(
      of: "Units/UnitLint",
      [
        "CompanionLint", "DiagnosticRendering", "Diagnostics", "Host", "Repository", "Requirements",
        "SeededRandom", "SystemdUnits", "UnitGraphs",
      ]),
    tests(
      of: "Units/Hardening",
      ["Diagnostics", "FleetModel", "Host", "Repository", "Requirements", "SeededRandom", "SystemdUnits"]),
    tests(
      of: "Units/BootSimulation",
      [
        "Diagnostics", "Encodings", "Host", "Repository", "Requirements", "SeededRandom", "SystemdUnits",
        "UnitGraphs",
      ]),
    tests(
      of: "Units/NodeUnits",
      [
        "Bundles", "Diagnostics", "Encodings", "FleetModel", "Hardening", "Host", "Repository",
        "Requirements", "SystemdUnits", "UnitLint",
      ]),
    tests(of: "Tool/UnitInspection", ["Diagnostics", "Host", "Requirements", "SystemdUnits", "UnitGraphs"]),
    tests(of: "Disks/DiskPlanning", ["Diagnostics", "FleetModel", "Host", "Requirements", "SeededRandom"]),
    tests(
      of: "Output/DebianInstallation",
      [
        "Diagnostics", "DiskPlanning", "Encodings", "FleetModel", "Host", "NixEmission", "Pipeline",
        "Profiles", "Requirements", "SeededRandom",
      ]),
    tests(
      of: "Output/NetbootEmission",
      ["Archives", "Artifacts", "Diagnostics", "Digests", "Encodings", "FleetModel", "Host", "Requirements"]),
    tests(of: "Netboot/NetbootCheck", ["Diagnostics", "Encodings", "NetbootEmission"]),
    tests(of: "Rehearsal/Labs", ["BootRoots", "Digests", "Encodings", "FleetModel", "NetbootEmission"]),
    tests(of: "Netboot/BootRoots", ["Digests", "Host"]),
    tests(of: "Base/Artifacts", ["Diagnostics"]),
    tests(
      of: "Output/NodeFiles",
      [
        "Artifacts", "Diagnostics", "Encodings", "FleetModel", "Host", "Repository", "Requirements",
        "SecretStore", "SeededRandom",
      ]),
    tests(
      of: "Output/NixEmission",
      [
        "Artifacts", "Diagnostics", "Digests", "DiskPlanning", "Encodings", "FleetModel", "Host",
        "NodeDescriptions", "NodeUnits", "Repository", "Requirements", "SeededRandom", "SystemdUnits",
      ]),
    tests(
      of: "Output/BundleEmission",
      [
        "Archives", "Artifacts", "Bundles", "CLibArchive", "Diagnostics", "Digests", "Encodings",
        "FleetModel", "Host", "NodeUnits", "Requirements",
      ]),
    tests(
      of: "Output/Pictures",
      [
        "BootSimulation", "Diagnostics", "DiskPlanning", "Encodings", "FleetModel", "Host", "Requirements",
        "SeededRandom", "UnitGraphs",
      ]),
    tests(
      of: "Output/Reports", ["Artifacts", "Diagnostics", "Digests", "FleetModel", "Host", "Requirements"]),
    tests(
      of: "Output/Pipeline",
      [
        "Archives", "Artifacts", "BootSimulation", "DebianInstallation", "Diagnostics", "Digests",
        "DiskPlanning", "FleetModel", "Hardening", "Host", "NetbootEmission", "NixEmission",
        "NodeDescriptions", "NodeUnits", "Profiles", "Repository", "Requirements", "SystemdUnits",
        "UnitGraphs", "UnitLint",
      ]),
    tests(
      of: "Output/OutputStaging",
      ["Artifacts", "Diagnostics", "Digests", "Encodings", "Host", "Requirements"]),
    tests(
      of: "Output/Building",
      ["Diagnostics", "Digests", "Host", "Pipeline", "Repository", "Requirements", "SecretStore"]),
    tests(of: "Node/Bundles", ["Digests", "Encodings", "Host", "Requirements", "SeededRandom"]),
    tests(
      of: "Node/Installer",
      [
        "BundleReading", "Bundles", "Compression", "Digests", "Encodings", "Host", "InstallerCalls",
        "Repository", "Requirements", "SecretGeneration", "SecretStore",
      ]),
    tests(of: "Rollout/RolloutPlanning", ["Diagnostics", "FleetModel", "SeededRandom"]),
    tests(of: "Units/SandboxAdvice", ["Diagnostics", "FleetModel", "Host", "Pipeline", "Profiles"]),
    tests(of: "Rollout/NodeConnections", ["Bundles", "Diagnostics", "Encodings", "Host", "Requirements"]),
    tests(of: "Rollout/FleetAccess", ["FleetModel", "NodeConnections"]),
    tests(of: "Rollout/RemoteCommands"),
    tests(
      of: "Rollout/Deployment",
      ["Bundles", "Diagnostics", "Encodings", "FleetAccess", "FleetModel", "Host"]),
    tests(
      of: "Provisioning/MachineInstallation",
      [
        "Archives", "Diagnostics", "Digests", "DiskGuard", "DiskPlanning", "Encodings", "FleetAccess",
        "FleetModel", "Host", "NetbootEmission", "NixEmission", "Pipeline", "PortableInstaller", "Profiles",
        "Repository", "Requirements",
      ]),
    tests(of: "Tool/AllRules", ["Bundles", "Diagnostics", "Host", "Profiles", "Repository", "YAMLSources"]),
    tests(of: "Tool/CommandLineKit", ["Host", "Requirements", "SeededRandom"]),
    tests(
      of: "Base/DiagnosticRendering", ["Diagnostics", "Encodings", "Host", "Requirements", "SeededRandom"]),

    // Tests across modules.
    shared("Repository"),
    shared("Requirements", ["Host", "Repository"]),
    shared("SeededRandom"),
    .testTarget(
      name: "ArchitectureTests", dependencies: ["Host", "Repository", "Requirements"], swiftSettings: strict),
    .testTarget(
      name: "GoldenTests",
      dependencies: [
        "BundleEmission", "DebianInstallation", "DiagnosticRendering", "Diagnostics", "DiskPlanning",
        "FleetModel", "FleetRules", "Hardening", "Host", "NetbootEmission", "NixEmission", "NodeFiles",
        "NodeUnits", "Pipeline", "Profiles", "ProgramSources", "Repository", "Requirements", "Starters",
        "YAMLSources",
      ],
      exclude: ["Base", "Cases", "Refused"], swiftSettings: strict),
    .testTarget(
      name: "FuzzTests",
      dependencies: [
        "BundleReading", "Bundles", "Compression", "DiagnosticRendering", "Diagnostics", "Digests",
        "Encodings", "FleetModel", "Host", "Installer", "InstallerCalls", "NetbootEmission",
        "NetbootPublishing", "NodeImport", "Pipeline", "Profiles", "Repository", "Requirements",
        "SecretGeneration", "SecretStore", "SeededRandom", "SystemdUnits", "UnitGraphs", "UnitLint",
        "YAMLSources",
      ],
      exclude: ["corpus", "profiles.dict", "units.dict", "FuzzTarget.swift"], swiftSettings: strict),
    .testTarget(
      name: "EndToEndTests",
      dependencies: [
        "CommandLineKit", "Digests", "Encodings", "Host", "ImagegenCommands", "Repository", "Requirements",
        "SeededRandom",
      ],
      swiftSettings: strict),
  ]
)

// What is asked of packages of Debian, for `Tests/Interop/debian-packages` alone, which brings them.
if Context.environment["IMAGEGEN_DEBIAN_ROOT"] != nil {
  package.targets.append(
    .testTarget(
      name: "DebianPackagesTests",
      dependencies: ["Diagnostics", "Hardening", "Host", "Encodings", "SystemdUnits", "UnitGraphs"],
      path: "Tests/Units/DebianPackages", exclude: ["download", "packages", "unpack"], swiftSettings: strict))
}

/// Optimising makes a module four times as slow to compile. These gain nothing from it: they run once for each command or
/// wait for other programs. Only tests import Installer; the on-node installer is compiled from its sources.
let unoptimised: Set<String> = [
  "ChangeReview", "CommandLineKit", "Deployment", "DiskImages", "DiskRepair", "FleetAccess", "FleetStatus",
  "ImagegenCommands", "Installer", "Labs", "MachineInstallation", "NodeConnections", "PortableInstaller",
  "Power", "RackInstallation", "RemoteCommands", "SandboxAdvice", "SecretKeeping", "Starters",
  "SystemAssembly",
]
if let variant, variant != .unoptimisedInstaller {
  // The installer is compiled in a directory of its own.
  package.products.removeAll { $0.name == "imagegen-install" }
  package.targets.removeAll { ["imagegen-install", "CInstallerStart"].contains($0.name) }
}
switch variant {
case nil, .optimised:
  for target in package.targets where target.isTest || unoptimised.contains(target.name) {
    target.swiftSettings?.append(.unsafeFlags(["-Onone"], release))
  }
case .unoptimised:
  for target in package.targets {
    // Without the second flag, the compiler checks each module twice.
    target.swiftSettings? += [
      .unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"]), .define("UNOPTIMISED"),
    ]
  }
case .unoptimisedInstaller: break
case .fuzzer:
  // The tests of the seeds, with libFuzzer's `main` in place of the tests.
  let seeds: [Target.Dependency] = package.targets.filter { $0.name == "FuzzTests" }.flatMap(\.dependencies)
  package.targets.removeAll { $0.isTest }
  package.targets.append(
    .executableTarget(
      name: "imagegen-fuzz", dependencies: seeds, path: "Tests/FuzzTests",
      exclude: ["corpus", "profiles.dict", "units.dict", "SeedTests.swift"],
      swiftSettings: strict + [.unsafeFlags(["-parse-as-library"])]))
}

// For `scripts/run-tests`: only the test targets that are named, and what they need. Compiled modules stay valid.
if let names = Context.environment["IMAGEGEN_TESTS"]?.split(separator: " ").map(String.init), !names.isEmpty {
  // The end-to-end tests start the program without importing it.
  var kept: Set<String> = Set(names + (names.contains("EndToEndTests") ? ["imagegen"] : []))
  var count: Int = 0
  while count != kept.count {
    count = kept.count
    for target in package.targets where kept.contains(target.name) {
      for case .byNameItem(let name, _) in target.dependencies { kept.insert(name) }
    }
  }
  package.products.removeAll { !kept.contains($0.name) }
  package.targets.removeAll { !kept.contains($0.name) && $0.type != .plugin }
}
