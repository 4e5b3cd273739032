internal import Diagnostics
internal import DiskPlanning
internal import FleetModel
internal import NodeDescriptions
internal import NodeUnits

/// `configuration.nix`: the system as a whole, and the modules beside it.
struct ConfigurationModule {
  private let node: Node
  private let plan: DiskPlan?

  init(_ node: Node, plan: DiskPlan?) {
    self.node = node
    self.plan = plan
  }

  var expression: NixExpression {
    var module = NixSet()
    let files =
      (plan == nil && node.ownDisks == nil ? [] : ["disko.nix"]) + [
        "hardware.nix", "network.nix", "services.nix",
      ]
    module.add(
      "imports",
      to: .list(files.map { .path([.literal("./" + $0)]) } + node.ownModules.map { Self.path(to: $0) }),
      .standard("nixos.imports"))
    module.add(
      ["nixpkgs", "hostPlatform"], to: .literal(node.target.architecture.value.nixSystem),
      node.target.architecture.origin, startsGroup: true)
    if case .nixos(let version) = node.target.system.value {
      module.add(["system", "stateVersion"], to: .literal(version), node.target.system.origin)
    }
    module.add("boot", set: boot, startsGroup: true)
    module.add(["services", "openssh"], to: .set(ssh), .standard("nixos.ssh"), startsGroup: true)
    addUsers(to: &module)
    module.add("imagegen", set: ownOptions, startsGroup: true)
    if !node.allPackages.isEmpty {
      let packages = node.allPackages.map { Self.package($0.value) }
      module.add(
        ["environment", "systemPackages"], to: .list(packages), node.allPackages[0].origin, startsGroup: true)
    }
    addTimeZone(to: &module)
    if node.hasDiskLayout { addUpkeep(to: &module) }
    addReleaseDescription(to: &module)
    let arguments = ["lib"] + (node.allPackages.isEmpty && node.timeZone == nil ? [] : ["pkgs"])
    return .function(.attributes(arguments, isOpen: true), .set(module))
  }

  private func addTimeZone(to module: inout NixSet) {
    guard let zone = node.timeZone else {
      module.add(
        "time", "timeZone", strongDefault: .literal("UTC"), .standard("nixos.time-zone"), startsGroup: true)
      return
    }
    module.add(["time", "timeZone"], to: .literal(zone.value), zone.origin, startsGroup: true)
    var variables = NixSet()
    variables.add("zone", to: .literal(zone.value), zone.origin)
    variables.add("tzdata", to: .reference("pkgs", "tzdata"), zone.origin)
    let script =
      #"test -f "$tzdata/share/zoneinfo/$zone" || { echo "there is no time zone $zone" >&2; exit 1; }; touch "$out""#
    let check = NixExpression.apply(
      .reference("pkgs", "runCommand"), [.literal("time-zone"), .set(variables), .literal(script)])
    module.add(["system", "checks"], to: .list([check]), zone.origin)
    module.explain("With a misspelt time zone, the system would use UTC in silence.")
  }

  private func addReleaseDescription(to module: inout NixSet) {
    let text = NixExpression.apply(
      .reference("builtins", "readFile"), [.path([.literal("./" + ReleaseDescription.fileName)])])
    module.add(
      ["environment", "etc", String(ReleaseDescription.path.trimmingPrefix("etc/")), "text"], to: text,
      node.name.origin, startsGroup: true)
    module.explain("The plan of the next rollout reads who can reach this system.")
  }

  /// The options of imagegen's hand-written modules that concern the whole system.
  private var ownOptions: NixSet {
    var set = NixSet()
    if let position = BootLoaderOptions(node: node, plan: plan).entryPosition {
      set.add("bootEntries", to: .literal(position.rawValue), .standard("nixos.efi-variables"))
    }
    if node.access.user.value == .root { set.add("deploysAsRoot", flag: true, node.access.user.origin) }
    if node.hasDiskLayout, let first = node.deliveries.first {
      let directories = node.deliveries.map { delivery in
        "/" + delivery.path.value.description.split(separator: "/").dropLast().joined(separator: "/")
      }
      set.add("secretDirectories", to: .literals(Set(directories).sorted()), first.path.origin)
    }
    if let disks = node.ownDisks {
      set.add(
        "suppliedKeyFiles", to: .literals(disks.keyFiles.map(\.path.value.description)), disks.file.origin)
    }
    return set
  }

  /// What fills a disk or goes bad unseen. A module of the user's may say otherwise.
  private func addUpkeep(to module: inout NixSet) {
    let origin = Origin.standard("nixos.upkeep")
    var collection = NixSet()
    collection.add("automatic", to: .boolean(true).asDefault, origin)
    collection.add("dates", to: .literal("weekly").asDefault, origin)
    collection.add("options", to: .literal("--delete-older-than 30d").asDefault, origin)
    // Not on all members of a cluster at once.
    collection.add("randomizedDelaySec", to: .literal("6h").asDefault, origin)
    module.add(["nix", "gc"], to: .set(collection), origin, startsGroup: true)
    guard let plan else { return }
    if !plan.pools.isEmpty {
      module.add(["services", "zfs", "autoScrub", "enable"], to: .boolean(true).asDefault, origin)
    }
    if plan.mounts.contains(where: { $0.format == "btrfs" }) {
      module.add(["services", "btrfs", "autoScrub", "enable"], to: .boolean(true).asDefault, origin)
    }
  }

  /// A path literal has letters, digits and `+-._` alone; other names stand in it as texts.
  static func path(to module: OwnModule) -> NixExpression {
    let isLiteral = module.place.utf8.allSatisfy { byte in
      switch byte {
      case 43, 45...57, 65...90, 95, 97...122: true
      default: false
      }
    }
    return isLiteral
      ? .path([.literal("./" + module.place)])
      : .path([.literal("./"), .interpolation(.literal(module.place))])
  }

  /// The names in nixpkgs of the backup's Debian packages, so that one profile serves the nodes of both systems.
  private static let debianPackageNames: [String: String] = [
    "ca-certificates": "cacert", "sqlite3": "sqlite",
  ]

  static func package(_ name: String) -> NixExpression {
    // An overlay may define Debian's name.
    let fallback = debianPackageNames[name].map { NixExpression.reference("pkgs", $0) }
    return .select(.name("pkgs"), name.pieces(at: ".").map { .literal(String($0)) }, fallback: fallback)
  }

  private var boot: NixSet {
    var set = NixSet()
    set.add("loader", set: BootLoaderOptions(node: node, plan: plan).options)
    set.add("kernelModules", list: node.kernelModules)
    set.add("kernelParams", list: screen + node.kernelArguments)
    var sysctl = NixSet()
    for (key, value) in node.sysctl {
      // NixOS merges some keys as numbers and refuses their text.
      let number = Int(value.value).flatMap { String($0) == value.value ? $0 : nil }
      sysctl.add(key, to: number.map(NixExpression.integer) ?? .literal(value.value), value.origin)
    }
    set.add("kernel", "sysctl", set: sysctl)
    return set
  }

  /// With a serial console alone a server's screen stays black. In front, since the last console is the one that asks.
  private var screen: [Sourced<String>] {
    let consoles = node.kernelArguments.filter { $0.value.hasPrefix("console=") }
    guard let first = consoles.first, !node.isVirtual,
      !consoles.contains(where: { $0.value.hasPrefix("console=tty") && !$0.value.hasPrefix("console=ttyS") })
    else { return [] }
    return [Sourced("console=tty0", first.origin)]
  }

  private var ssh: NixSet {
    let origin = Origin.standard("nixos.ssh")
    var settings = NixSet()
    settings.add("PasswordAuthentication", to: .boolean(false), origin)
    settings.add("KbdInteractiveAuthentication", to: .boolean(false), origin)
    settings.add("PermitRootLogin", strongDefault: .literal("prohibit-password"), origin)
    var set = NixSet()
    set.add("enable", to: .boolean(true), origin)
    if let ports = node.access.listeningPorts {
      // NixOS opens them in its firewall. A module of the user's may close 22.
      let list = NixExpression.list(ports.value.map(NixExpression.integer))
      set.add("ports", to: list.asDefault, ports.origin)
    }
    if node.restrictsSSHOnNixOS { set.add("openFirewall", to: .boolean(false), node.hasFirewall.origin) }
    set.add("settings", to: .set(settings), origin)
    if let key = node.deliveries.first(where: { $0.reference == .hostKey }) {
      var entry = NixSet()
      entry.add("path", key.path.map(\.description))
      entry.add("type", to: .literal("ed25519"), key.path.origin)
      set.add("hostKeys", to: .list([.set(entry)]), key.path.origin)
    }
    return set
  }

  private func account(of person: Person) -> NixSet {
    var account = NixSet()
    account.add("isNormalUser", to: .boolean(true), person.name.origin)
    if let userID = person.userID { account.add("uid", to: .integer(userID.value), userID.origin) }
    account.add("extraGroups", list: person.groups.map { $0.map(\.description) })
    account.add("openssh", "authorizedKeys", "keys", list: person.keys)
    return account
  }

  private func addUsers(to module: inout NixSet) {
    var accounts = NixSet()
    let logins = node.nixOSLogins
    var root = NixSet()
    root.add("openssh", "authorizedKeys", "keys", list: logins[0].keys)
    if let password = node.access.consolePassword {
      root.add("hashedPasswordFile", to: .literal(password.path.description), password.origin)
    }
    accounts.add("root", set: root)
    let operatorName = node.access.user.value
    for admin in logins.dropFirst() {
      var account = NixSet()
      account.add("isNormalUser", to: .boolean(true), admin.name.origin)
      account.add("extraGroups", to: .literals(["wheel"]), admin.name.origin)
      account.add("openssh", "authorizedKeys", "keys", list: admin.keys)
      accounts.add(admin.name.value.description, set: account)
    }
    for person in node.access.users { accounts.add(person.name.value.description, set: account(of: person)) }
    var users = NixSet()
    var groups: Set<AccountName> = []
    for group in node.access.users.flatMap(\.groups) where groups.insert(group.value).inserted {
      users.add(["groups", group.value.description], to: .set(NixSet()), group.origin)
    }
    // A machine that runs already would lose the accounts and passwords that were set by hand.
    if node.hasDiskLayout || node.access.consolePassword != nil {
      users.add("mutableUsers", strongDefault: .boolean(false), .standard("nixos.users"))
    }
    users.add("users", set: accounts)
    module.add("users", set: users, startsGroup: true)
    if operatorName != .root || !node.access.admins.isEmpty {
      // Accounts have no passwords to ask for.
      module.add(
        ["security", "sudo", "wheelNeedsPassword"], to: .boolean(false),
        node.access.admins.first?.name.origin ?? node.access.user.origin)
    }
  }
}
