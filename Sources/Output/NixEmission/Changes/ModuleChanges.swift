public import Artifacts
public import FleetModel

extension NixEmission {
  /// What a change of a node's own files in the flake, or of its `install.json`, means; `nil` for others.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    if ["install.json", diskPlanName].contains(change.path) { return DiskChanges.meaning(ofPlan: change) }
    if change.path.hasPrefix(SharedServices.directory) { return services(change, on: node) }
    switch change.path(below: "flake/nodes/\(node.name.value)") {
    case HardwareModule.reportName: return ChangeMeaning(.reboot, "takes effect at the next boot")
    case TestFacts.fileName: return TestFacts.meaning
    case ModuleSelection.fileName: return .idle("lists the modules whose options the node's other files set")
    case "disko.nix": return DiskChanges.meaning(ofLayout: change)
    case "configuration.nix", "hardware.nix", "network.nix": return module(change, on: node)
    case "services.nix", ServicesModule.stepsName: return services(change, on: node)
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
  private static var tooLarge: ChangeMeaning {
    ChangeMeaning(.reboot, "too large to compare: any option may have changed")
  }

  private static func module(_ change: FileChange, on node: Node) -> ChangeMeaning {
    ModuleChange(change, on: node)?.meaning ?? tooLarge
  }

  private static func services(_ change: FileChange, on node: Node) -> ChangeMeaning {
    ModuleChange(ofServices: change, on: node)?.meaning ?? tooLarge
  }
}

/// What differs between two versions of a node's module, option by option.
struct ModuleChange {
  private let node: Node
  private let former: NixOutline
  private let next: NixOutline
  private let changed: [NixOutline.Path]

  /// `nil` for files that are too large to compare.
  init?(_ change: FileChange, on node: Node) {
    guard let texts = change.texts else { return nil }
    self.node = node
    (former, next) = (Self.outline(texts.former), Self.outline(texts.next))
    changed = next.differences(from: former)
  }

  /// `services.nix` stands for all of a node's services, and a file that it names for the options of that file.
  init?(ofServices change: FileChange, on node: Node) {
    let name: String = node.name.value.description
    guard let was = ServicesOutline(of: name, among: change.former),
      let now = ServicesOutline(of: name, among: change.next)
    else { return nil }
    self.node = node
    (former, next) = (was.whole, now.whole)
    let own: Set<NixOutline.Path> = (was.options[change.path] ?? []).union(now.options[change.path] ?? [])
    let isList: Bool = change.path == SharedServices.list(of: name)
    changed = now.whole.differences(from: was.whole).filter { isList || own.contains($0) }
  }

  /// Earlier versions wrote some values without a priority.
  private static func outline(_ text: String) -> NixOutline {
    NixOutline(text.replacing("= lib.mkOverride \(NixExpression.strongPriority) ", with: "= "))
  }

  var meaning: ChangeMeaning {
    let options = NixOptions(node: node, former: former, next: next)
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
