public import Artifacts
public import FleetModel

extension NixEmission {
  /// What a change of a node's own files in the flake, or of its `install.json`, means; `nil` for others.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    if ["install.json", diskPlanName].contains(change.path) { return DiskChanges.meaning(ofPlan: change) }
    if change.path.hasPrefix(SharedServices.directory) { return module(change, on: node) }
    switch change.path(below: "flake/nodes/\(node.name.value)") {
    case HardwareModule.reportName: return ChangeMeaning(.reboot, "takes effect at the next boot")
    case "disko.nix": return DiskChanges.meaning(ofLayout: change)
    case "configuration.nix", "hardware.nix", "network.nix", "services.nix":
      return module(change, on: node)
    // `extra.nix` is from earlier versions.
    case let path? where path == "extra.nix" || path.hasPrefix("own/") || path.hasPrefix("used/"):
      return path.hasSuffix(".nix")
        ? module(change, on: node)
        : ChangeMeaning(.reboot, "your own Nix modules read it; this may need a reboot")
    default: return nil
    }
  }
}

extension NixEmission {
  private static func module(_ change: FileChange, on node: Node) -> ChangeMeaning {
    ModuleChange(change, on: node)?.meaning
      ?? ChangeMeaning(.reboot, "too large to compare: any option may have changed")
  }
}

/// What differs between two versions of a node's module, option by option.
struct ModuleChange {
  private let node: Node
  private let former: NixOutline
  private let next: NixOutline

  /// `nil` for files that are too large to compare.
  init?(_ change: FileChange, on node: Node) {
    guard let texts = change.texts else { return nil }
    self.node = node
    former = Self.outline(texts.former, among: change.former)
    next = Self.outline(texts.next, among: change.next)
  }

  /// A module with the shared ones that it imports.
  private static func outline(_ text: String, among files: ComparedFiles) -> NixOutline {
    let shared = SharedServices.imports(of: Array(text.utf8)).flatMap {
      files.bytes(of: $0.description) ?? []
    }
    // Earlier versions wrote these values without a priority.
    let plain = text.replacing("= lib.mkOverride \(NixExpression.strongPriority) ", with: "= ")
    return NixOutline(plain + String(decoding: shared, as: UTF8.self))
  }

  var meaning: ChangeMeaning {
    let options = NixOptions(node: node, former: former, next: next)
    let changed = next.differences(from: former)
    let meanings = changed.map { option in
      option == ["imports"]
        ? imports
        : options.meaning(of: option)
          ?? ChangeMeaning(
            .restart, "\(option.joined(separator: ".")) changes; restarts the services it affects")
    }
    let ports = ChangeMeaning.ports(from: FirewallPorts.all(in: former), to: FirewallPorts.all(in: next))
    if let meaning = ChangeMeaning.all(meanings + (ports.map { [$0] } ?? [])) { return meaning }
    return former.others == next.others
      ? ChangeMeaning.idle("only comments or layout differ")
      : ChangeMeaning(.restart, "the module is written differently; it may restart services")
  }

  /// A node's own modules are compared themselves, what they import from elsewhere is not.
  private var imports: ChangeMeaning {
    let elements = { (outline: NixOutline) in
      Set(
        (outline.values[["imports"]] ?? []).joined(separator: " ").split(separator: " ").filter {
          !["[", "];"].contains($0) && !$0.hasPrefix("./") && !$0.hasPrefix(SharedServices.imported)
        })
    }
    return elements(former) == elements(next)
      ? ChangeMeaning.idle("imports other files of the node")
      : ChangeMeaning(.reboot, "imported modules change; this may need a reboot")
  }
}

/// The ports that a module opens in the firewall, whoever may use them.
enum FirewallPorts {
  static func all(in module: NixOutline) -> Set<String> {
    var found: Set<String> = []
    for (path, lines) in module.values where path.starts(with: ["networking", "firewall"]) {
      for (transport, option) in [("tcp", "allowedTCPPorts"), ("udp", "allowedUDPPorts")]
      where path.last == option {
        found.formUnion(numbers(in: lines.joined(separator: " ")).map { "\(transport) \($0)" })
      }
      for line in lines { found.formUnion(ports(ofRule: line)) }
    }
    return found
  }

  /// The ports of a rule of nft(8): `ip saddr 10.0.0.0/8 tcp dport { 2379, 2380 } accept`.
  private static func ports(ofRule line: String) -> [String] {
    let words = line.split(separator: " ").map(String.init)
    guard let place = words.firstIndex(of: "dport"), place > 0, ["tcp", "udp"].contains(words[place - 1])
    else {
      return []
    }
    return numbers(in: words[(place + 1)...].joined(separator: " ")).map { "\(words[place - 1]) \($0)" }
  }

  private static func numbers(in text: String) -> [Int] {
    text.split { !$0.isASCII || !$0.isNumber }.compactMap { Int($0) }
  }
}
