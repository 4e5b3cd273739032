import Diagnostics
import DiskGuard
import DiskPlanning
import Encodings
import FleetModel
import Host
import NetbootEmission
import Repository
import Testing

@testable import NixEmission
@testable import PortableInstaller

/// How an order to wipe reaches a machine. Each way runs its real scripts, up to the first write of an installer.
enum WipingWay: CaseIterable {
  case network, medium, ssh, disko

  static let nonce: String = "0123456789abcdef0123456789abcdef"

  var target: String { self == .disko ? "{nixos: \"25.11\"}" : "{distribution: debian, version: \"13\"}" }

  /// - Returns: What it decided for each disk, or nothing and why.
  func ask(_ machine: RentedMachine, on terms: WipeTerms = WipeTerms()) throws -> (
    verdicts: String, said: String
  ) {
    switch self {
    case .network:
      try machine.boot(
        BuiltInImage.overlay(for: machine.node), words: ["imagegen.nonce=" + Self.nonce] + terms.words)
    case .medium, .ssh:
      try machine.boot(
        InstallOrder(self == .ssh ? .ssh : .medium, nonce: Self.nonce, issued: 100, former: nil, terms: terms)
      )
    case .disko: return try askGuard(machine, named: terms.named)
    }
    let claim = try machine.run(
      "imagegen-disks | imagegen-fit 1000000000 > run/fit; imagegen-claim --repeatable >&2 && cut -d ' ' -f 4 run/decided | xargs"
    )
    return (String(claim.output.dropLast()), claim.errors)
  }

  /// In NixOS's own installer, which has none of imagegen's programs.
  private func askGuard(_ machine: RentedMachine, named: [Name]) throws -> (verdicts: String, said: String) {
    let plan: DiskPlan = try #require(machine.node.disk.flatMap { DiskPlanner.plan($0).value })
    let module: [UInt8] = try NixPrinter.text(of: HardwareModule(machine.node, plan: plan).expression)
    try machine.write(String(decoding: module, as: UTF8.self), to: "hardware.nix")
    try machine.write(
      "#!/bin/sh\nread -r n < \"block/${2##*/}/size\" && echo $((n * 512))\n", to: "sbin/blockdev")
    try machine.write("#!/bin/sh\ncat \"block/${5##*/}/serial\"\n", to: "sbin/lsblk")
    try machine.run("rm -f run/*; : > cmdline")
    try machine.write(named.map { "\($0)\n" }.joined(), to: "run/wipe")
    let whole: [String] = plan.disks.filter(\.partitions.isEmpty).map {
      "\($0.name.value) = { device = \"\($0.device.value)\"; content.type = \"filesystem\"; };"
    }
    let expression: String = """
      let module = import ./hardware.nix; in (import \(Repository.root)/Tests/Output/NixEvaluation/disk-guard-scripts.nix {
        module = \(Repository.root)/nix/disk-guard.nix;
        inherit (if builtins.isFunction module then module { lib = { }; modulesPath = ""; } else module) imagegen;
        disks = { \(whole.joined()) };
      }).diskoScript
      """
    let value = try machine.run("nix-instantiate --store dummy:// --eval --json --expr \"$1\"", [expression])
    try machine.write(
      try #require(JSONReader.parse(Array(value.output.utf8)).text, "\(value.errors)"), to: "disko")
    let result = try machine.run("bash disko")
    guard result.output == "wiped\n" else { return ("", result.errors) }
    let kept: String = try machine.run("ls run").output
    return (
      plan.disks.map { kept.contains("keep-\($0.name.value)\n") ? "keep" : "format" }.joined(separator: " "),
      result.errors
    )
  }
}
