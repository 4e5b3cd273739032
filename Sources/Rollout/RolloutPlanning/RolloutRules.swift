public import Diagnostics

/// What is said of a rollout.
public enum RolloutRules {
  /// A node that does not answer.
  public static let silentNode = Rule(
    "RO001", "node-unreachable",
    finds: "A node that does not answer over SSH.",
    why: """
      imagegen counts the node as down: its quorum groups may be unable to spare another voter, and a release that \
      only reaches some nodes leaves the fleet in two versions.
      """,
    example: "imagegen deploy plasmacloud", instead: "imagegen deploy plasmacloud --without node03")

  /// A host key that nobody has pinned.
  public static let hostKey = Rule(
    "RO002", "host-key-not-pinned",
    finds: "A node whose SSH host key is not pinned in `secrets/FLEET/known_hosts`.",
    why: """
      Another machine could answer at the node's address and receive its secrets. Compare the fingerprint with the \
      one on the machine's console or in the provider's panel before you pin it.
      """,
    example: "imagegen deploy etcd",
    instead: "imagegen deploy etcd --pin node01=SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU")

  /// A host key that is not the pinned one.
  public static let otherHostKey = Rule(
    "RO003", "host-key-changed",
    finds: "A node that answers with another SSH host key than the pinned one.",
    why: "Either the machine was installed again, or another machine answers at its address.",
    example: "node01 ssh-ed25519 AAAA…  # secrets/FLEET/known_hosts, from before the reinstallation",
    instead: "compare the new key with the console, then pin it with --pin")

  /// A login or privileges that are missing.
  public static let noAccess = Rule(
    "RO004", "no-access",
    finds: "A node that refuses the login, or an account that cannot become root.",
    why:
      "Releases are installed as root. If sudo wants a password, it comes from the terminal or from IMAGEGEN_SUDO_PASSWORD.",
    example: "access: {user: operator}  # without a line in sudoers",
    instead: "operator ALL=(root) NOPASSWD: ALL  # in /etc/sudoers.d/imagegen on the node")

  /// A group that would lose its majority.
  public static let majority = Rule(
    "RO005", "majority-lost",
    finds: "An update that would leave a quorum group without a majority.",
    why: "The group stops serving while the node restarts, and longer if the node does not return.",
    example: "imagegen deploy plasmacloud  # while node03 is down, in a group of three",
    instead: "repair node03 first, or accept the interruption with --interrupt GROUP")

  /// The wrong machine.
  public static let wrongNode = Rule(
    "RO006", "wrong-machine",
    finds: "A machine that runs another node's release, or another system than the profile says.",
    why: "Two nodes with one identity break their cluster.",
    example: "access: {ssh: node02.my.example}  # in nodes/node01.yaml",
    instead: "access: {ssh: node01.my.example}")

  /// Secrets that do not exist yet.
  public static let secrets = Rule(
    "RO007", "secrets-missing",
    finds: "A node whose secrets do not exist yet, or a bundle without a signature.",
    why: "The services cannot start without their secrets, and nodes refuse unsigned bundles.",
    example: "imagegen deploy etcd", instead: "imagegen secrets etcd && imagegen deploy etcd")

  /// Another rollout.
  public static let held = Rule(
    "RO008", "rollout-in-progress",
    finds: "A node that another rollout holds.",
    why: "Two rollouts at the same time could restart two voters of one group.",
    example: "imagegen deploy etcd  # in two terminals",
    instead: "wait until the other one ends; its lease expires by itself")

  /// Files that were changed on a node.
  public static let edited = Rule(
    "RO009", "changed-on-node",
    finds: "Files on a node that differ from its signed release.",
    why: "The new release replaces them, and a change that someone needed is lost.",
    example: "vi /etc/etcd/etcd.conf  # on the node",
    instead: "make the change in the profile, or replace the files with --skip ND041")

  /// What the node's own checks refuse.
  public static let refused = Rule(
    "RO010", "node-refuses-release",
    finds: "A node that cannot run the new release.",
    why: "`imagegen-install check` found a reason on the node; its rule is part of the message.",
    example: "ND015: /var has 1 GiB free, the release needs 3 GiB",
    instead: "fix the reason, or waive the rule with --skip if it can be waived")

  /// Nodes for which nothing was built.
  public static let unsupported = Rule(
    "RO011", "no-release",
    finds: "A node without a bundle, or whose NixOS system Nix cannot evaluate.",
    why: "`deploy` installs what `build` and Nix produce on your machine.",
    example: "outputs: [units]", instead: "outputs: [units, files, extra-files, bundle]")

  /// Addresses that no network routes.
  public static let documentationAddress = Rule(
    "RO012", "placeholder-address",
    finds: "A node or peer whose address is reserved for documentation.",
    why: "No network routes such an address: the nodes would not find each other.",
    example: "addresses: {public: 192.0.2.10}", instead: "addresses: {public: 10.0.0.10}")

  /// An empty machine that would not join.
  public static let secondCluster = Rule(
    "RO013", "cannot-join",
    finds: "An empty machine in a running cluster that would bootstrap, or ask itself to join.",
    why: "The node starts a second cluster of the same name, or never becomes a member.",
    example:
      "fleet: {name: etcd, imagegen: \(ToolVersion.number), formed: false}  # and node02 was installed again",
    instead: "fleet: {name: etcd, imagegen: \(ToolVersion.number), formed: true}")

  /// A CA that changes without an overlap.
  public static let distrust = Rule(
    "RO014", "ca-without-overlap",
    finds:
      "A CA file that changes so much that updated nodes and the others reject each other's certificates.",
    why: "The cluster splits while the rollout goes from node to node.",
    example: "--step trust, --step sign, deploy", instead: "--step trust, deploy, --step sign, deploy")

  /// A member that nothing can remove.
  public static let noRemoval = Rule(
    "RO015", "no-member-removal",
    finds: "The removal of a node whose service has no task that removes a member.",
    why: "The cluster goes on counting the node as a voter, so it tolerates one failure less.",
    example: "imagegen remove etcd/node02  # without such a task",
    instead: "tasks: {leave: {when: remove-member, script: 'store member remove \"$MEMBER\"'}}")

  /// A service that has no other node to serve meanwhile.
  public static let lastNode = Rule(
    "RO016", "last-node-restarts", .warning,
    finds: "A restart of a service whose other nodes are all down or left out.",
    why: "The service does not answer while the node restarts, and longer if the new release fails.",
    example: "imagegen deploy shop --without web2  # of web1 and web2",
    instead: "repair web2 first, then run imagegen deploy shop")

  /// A release that did not work.
  public static let failed = Rule(
    "RO020", "release-failed",
    finds: "A release whose services did not become ready on a node.",
    why: """
      The rollout has stopped, and nodes that were done keep the new release. The end of the error says whether this \
      node has refused the release, has rolled back, or still runs it.
      """,
    example: "imagegen deploy etcd --yes",
    instead: "imagegen rollback etcd --last  # to take the others back")

  /// A node that may need hands.
  public static let lost = Rule(
    "RO021", "node-lost",
    finds: "A node that does not answer after it switched to a new release, or that cannot roll back.",
    why: """
      The node returns to the release before by itself, because nobody could confirm the new one. If it still does not \
      answer after that, it needs someone at its console.
      """,
    example: "a release that closes the SSH port", instead: "imagegen status FLEET  # a few minutes later")

  /// A fleet that is not as it should be.
  public static let unhealthy = Rule(
    "RO022", "services-not-ready",
    finds: "A node whose services are not ready.",
    why: "The node does not do its work, and its quorum groups count it as down.",
    example: "etcd.service is not ready", instead: "imagegen logs etcd")

  /// Certificates that end soon.
  public static let expiry = Rule(
    "RO023", "certificate-ends-soon", .warning,
    finds: "A certificate on a node that ends within 30 days.",
    why: "Peers and clients refuse an expired certificate.",
    example: "clients.crt ends in 12 days",
    instead: "imagegen secrets FLEET && imagegen deploy FLEET --secrets-only --yes")

  /// A task that did not work.
  public static let task = Rule(
    "RO024", "task-failed",
    finds: "A task or command that exits with a status other than 0, or exceeds its timeout.",
    why: "A rollout stops there: a node is not updated without the backup that its service asks for.",
    example: "tasks: {backup: {when: before-update, script: store backup /full-disk}}",
    instead: "imagegen run NODE backup  # until it works")

  /// Work that was left undone.
  public static let interrupted = Rule(
    "RO025", "interrupted",
    finds: "A rollout or an installation that was interrupted, or a restart that has failed.",
    why: "The fleet runs two releases, or a node's services may not run.",
    example: "Ctrl-C during imagegen deploy etcd --yes", instead: "imagegen deploy etcd --resume --yes")

  /// Inputs of a generated flake that Nix resolves anew.
  public static let floatingInputs = Rule(
    "RO079", "floating-inputs", .warning,
    finds:
      "A dry run for NixOS nodes whose flake has inputs that are not pinned. A real run writes the lock.",
    why: "Every run may bring other packages, and no commit records which ones a node has.",
    example: "imagegen deploy etcd --dry-run",
    instead: "imagegen pin etcd --missing && imagegen deploy etcd --dry-run")

  /// All of them, in order of code.
  public static let all = [
    silentNode, hostKey, otherHostKey, noAccess, majority, wrongNode, secrets, held, edited, refused,
    unsupported,
    documentationAddress, secondCluster, distrust, noRemoval, lastNode, failed, lost, unhealthy, expiry, task,
    interrupted,
    floatingInputs,
  ]
}
