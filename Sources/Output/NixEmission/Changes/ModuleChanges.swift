public import Artifacts
public import FleetModel
internal import NixReading

extension NixEmission {
  /// What a change of a node's own files in the flake, or of its `install.json`, means; `nil` for others.
  ///
  /// `UserModuleChanges` covers `disko.nix` and the copies of the user's files, because these depend on one another.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    if ["install.json", diskPlanName].contains(change.path) { return DiskChanges.meaning(ofPlan: change) }
    if change.path.hasPrefix(SharedServices.directory) { return services(change, on: node) }
    switch change.path(below: "flake/nodes/\(node.name.value)") {
    case HardwareModule.reportName: return ChangeMeaning(.reboot, "takes effect at the next boot")
    case TestFacts.fileName: return TestFacts.meaning
    case ModuleSelection.fileName: return meaning(ofSelection: change)
    case InstallerModule.fileName: return ChangeMeaning(.content, "the node's installer changes")
    case "configuration.nix", "hardware.nix", "network.nix": return module(change, on: node)
    case "services.nix", ServicesModule.stepsName: return services(change, on: node)
    default: return nil
    }
  }
}

extension NixEmission {
  private static var tooLarge: ChangeMeaning {
    ChangeMeaning(.reboot, "too large to compare: any option may have changed")
  }

  /// Some of the shared modules take effect without any option.
  private static func meaning(ofSelection change: FileChange) -> ChangeMeaning {
    let idle = ChangeMeaning.idle("lists the modules whose options the node's other files set")
    guard change.kind == .changed else { return idle }
    let names = [change.former, change.next].map { files in
      let imports = NixOutline(files.bytes(of: change.path) ?? []).values[["imports"]] ?? []
      return Set(imports.filter { $0.kind == .path }.compactMap { $0.spelling.split(separator: "/").last })
    }
    return .all(names[0].symmetricDifference(names[1]).sorted().map { meaning(ofModule: String($0)) }) ?? idle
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
  private var areServices: Bool = false
  /// Whether the node had or has a ZFS pool.
  private var usesZFS: Bool = false

  /// `nil` for files that are too large to compare.
  init?(_ change: FileChange, on node: Node) {
    guard let texts = change.texts else { return nil }
    self.node = node
    (former, next) = (Self.outline(texts.former), Self.outline(texts.next))
    changed = next.differences(from: former)
    let layout = change.former.bytes(of: "flake/nodes/\(node.name.value)/disko.nix") ?? []
    usesZFS =
      layout.contains("zpool".utf8) || node.ownDisks?.mentions("zpool") == true
      || OwnDiskCheck.mentions(["zfs", "zpool"], on: node)
  }

  /// `services.nix` stands for all of a node's services, and a file that it names for the options of that file.
  init?(ofServices change: FileChange, on node: Node) {
    let name: String = node.name.value.description
    guard let was = ServicesOutline(of: name, among: change.former),
      let now = ServicesOutline(of: name, among: change.next)
    else { return nil }
    self.node = node
    (former, next) = (was.whole, now.whole)
    areServices = true
    let own: Set<NixOutline.Path> = (was.options[change.path] ?? []).union(now.options[change.path] ?? [])
    let isList: Bool = change.path == SharedServices.list(of: name)
    changed = now.whole.differences(from: was.whole).filter { isList || own.contains($0) }
  }

  /// Earlier versions wrote some values without a priority.
  private static func outline(_ text: String) -> NixOutline {
    NixOutline(Array(text.replacing("= lib.mkOverride \(NixExpression.strongPriority) ", with: "= ").utf8))
  }

  var meaning: ChangeMeaning {
    let options = NixOptions(node: node, former: former, next: next, areServices: areServices)
    var meanings: [ChangeMeaning] = changed.map { option in
      switch option {
      case ["imports"]: imports
      case ["networking", "hostId"] where usesZFS: hostIDOnZFS
      default: options.meaning(of: option) ?? .unclassified(option.prefix(3).joined(separator: "."))
      }
    }
    meanings += portMeanings
    if former.others != next.others {
      meanings.append(.unclassified("the module's code", countingAs: .reboot))
    }
    return .all(meanings) ?? .idle("no option changes")
  }

  /// Without the firewall, the ports that it had opened are not closed.
  private var portMeanings: [ChangeMeaning] {
    let state = { (outline: NixOutline) in
      outline.values[["networking", "firewall", "enable"]]?.first?.spelling
    }
    if former.has(["networking", "hostName"]), state(former) != state(next), state(next) != "true" {
      let effect =
        state(next) == nil
        ? "leaves the firewall to the node's modules, which may open any port"
        : "turns the firewall off, which opens all ports"
      return [ChangeMeaning(.port, effect)]
    }
    let (formerPorts, nextPorts) = (FirewallPorts(in: former), FirewallPorts(in: next))
    return [.ports(from: formerPorts.open, to: nextPorts.open), nextPorts.widening(since: formerPorts)]
      .compactMap(\.self)
  }

  private var hostIDOnZFS: ChangeMeaning {
    guard let formerID = former.string(at: ["networking", "hostId"]) else {
      return ChangeMeaning(.reboot, "the host ID takes effect at the next boot")
    }
    // YAML could take an ID such as 12345678, 1234e567 or 0b101010 for a number.
    let needsQuotes = formerID.hasPrefix("0b") || formerID.allSatisfy { $0.isNumber || $0 == "e" }
    let line = "host-id: " + (needsQuotes ? "\"\(formerID)\"" : formerID)
    return ChangeMeaning(
      .reboot,
      "the host ID changes, so ZFS will refuse the node's pools at the next boot; add `\(line)` to its profile"
    )
  }

  /// A node's own modules are compared themselves, what they import from elsewhere is not.
  private var imports: ChangeMeaning {
    let foreignImports = { (outline: NixOutline) in
      (outline.values[["imports"]] ?? []).filter {
        $0.kind != .path && !["[", "]"].contains(where: $0.matches)
      }
    }
    guard foreignImports(former) == foreignImports(next) else {
      return ChangeMeaning(.reboot, "imported modules change; this may need a reboot")
    }
    return areServices
      ? .idle("imports other files of the node") : .unclassified("the list of the node's modules")
  }
}
