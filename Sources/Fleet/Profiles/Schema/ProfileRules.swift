public import Diagnostics

/// What is checked of a profile's form. Its YAML is checked before (PR001…), its meaning after (FL…).
public enum ProfileRules {
  /// All of them, in order of code.
  public static let all: [Rule] =
    [
      unknownKey, wrongType, invalidValue, missingKey, elementCount, misplacedOperator, fileName, wrongKind,
      unreadable, unknownReference, unknownParameter, exclusiveKeys, missingFleet, unknownPlaceholder,
      tooMany,
      nothingToRemove, listedTwice, ambiguousValue, commandStart, contradiction, variableTwice,
      unreadableFile,
      wrongTransport, postureOfOneNode, directoryTwice, reservedPath, noHardwareReport, earlierVersion,
      olderValue, literalPlaceholder, ignoredFile, unusedService, unknownDistribution,
      unusableModule,
    ] + IntentRules.all + OutageRules.all + SecretValueRules.all + OwnSystemRules.all + InputRules.all
    + PortRules.all

  static let unknownKey = Rule(
    "PR020", "unknown-key",
    finds: "A key that does not exist at this place in a profile.",
    why: "A misspelt key would be ignored, and the node would silently get a default.",
    example: "adresses: {lan: 192.168.100.11}", instead: "addresses: {lan: 192.168.100.11}")
  static let wrongType = Rule(
    "PR021", "wrong-type",
    finds: "A list, mapping or single value where the key expects a different type.",
    why: "The value cannot be used for this key.",
    example: "roles: control-plane, storage", instead: "roles: [control-plane, storage]")
  static let invalidValue = Rule(
    "PR022", "invalid-value",
    finds: "A value that has the wrong format or is out of range.",
    why: "It would fail on the node, or mean something else there.",
    example: "disk: {size: 100}", instead: "disk: {size: 100GiB}")
  public static let missingKey = Rule(
    "PR023", "missing-key",
    finds: "A required key that is missing after fleet, roles and node have been merged.",
    why: "It has no sensible default.",
    example: "disk: {layout: lvm, size: 1TiB, volumes: {root: rest}}",
    instead: "disk: {layout: lvm, device: /dev/disk/by-id/nvme-x, size: 1TiB, volumes: {root: rest}}")
  static let elementCount = Rule(
    "PR024", "element-count",
    finds: "A list with too few or too many elements.",
    why: "An empty command or group makes no sense, and an extra element would be ignored.",
    example: "command: []", instead: "command: [{program: server}]")
  static let misplacedOperator = Rule(
    "PR025", "misplaced-list-operator",
    finds:
      "`key+` or `key-` on a key that is not a list, or where lists are not merged. `key=` on anything but `services`, `packages`, `authorized-keys`, `nix` or a file's content.",
    why: "Only lists can be extended. Elsewhere the operator would have no effect.",
    example: "mode+: join", instead: "mode: join")
  static let fileName = Rule(
    "PR026", "file-name",
    finds: "A file whose name differs from the name it declares.",
    why: "You would look for node02 in nodes/node02.yaml, and two files could declare the same node.",
    example: "node: node02  # in nodes/node2.yaml", instead: "node: node02  # in nodes/node02.yaml")
  static let wrongKind = Rule(
    "PR027", "wrong-kind",
    finds: "A file without the key that its directory requires, such as `node` in nodes/.",
    why: "A service file in nodes/, for example, would be neither a service nor a node.",
    example: "service: node01  # in nodes/node01.yaml", instead: "node: node01  # in nodes/node01.yaml")
  static let unreadable = Rule(
    "PR028", "unreadable",
    finds: "A profile file or directory that cannot be read, or that is not a regular file or directory.",
    why: """
      imagegen refuses devices and links to other places: a build must not \
      depend on files outside the fleet.
      """,
    example: "nodes/node01.yaml -> /etc/shadow", instead: "a regular file")
  static let unknownReference = Rule(
    "PR029", "unknown-reference",
    finds:
      "A reference to a port, file, program, credential, state directory or posture that a service lacks.",
    why: "The value would be empty.",
    example: "{port: rafft}", instead: "{port: raft}")
  static let unknownParameter = Rule(
    "PR030", "unknown-parameter",
    finds: "A parameter that is used or set without being declared, or that has no value.",
    why: "Setting it would have no effect, or its value is unknown.",
    example: "parameters: {membershipd: {replica: 3}}", instead: "parameters: {membershipd: {replicas: 3}}")
  static let exclusiveKeys = Rule(
    "PR031", "exclusive-keys",
    finds: "Keys that cannot be combined, or a missing key where one of several is required.",
    why: "It is unclear which one you mean.",
    example: "files: {config: {toml: {}, json: {}}}", instead: "files: {config: {toml: {}}}")
  static let missingFleet = Rule(
    "PR032", "missing-fleet",
    finds: "A profile directory without fleet.yaml, a fleet without nodes, or an unknown fleet name.",
    why: "There is nothing to build.",
    example: "profiles/plasmacloud without fleet.yaml", instead: "imagegen init profiles/plasmacloud")
  static let unknownPlaceholder = Rule(
    "PR033", "unknown-placeholder",
    finds: "An unknown placeholder in `as`. Valid ones: {name}, {host}, {fqdn}, {address}, {port}.",
    why: "It would appear unchanged in the output.",
    example: "{leader: flaredb, port: api, as: \"{ip}:{port}\"}",
    instead: "{leader: flaredb, port: api, as: \"{address}:{port}\"}")
  static let tooMany = Rule(
    "PR034", "too-many",
    finds: "More files, nodes or bytes than imagegen accepts.",
    why: "The limits keep a wrong directory from using up all memory.",
    example: "a directory with 200,000 files", instead: "the fleet's own directory")
  static let nothingToRemove = Rule(
    "PR035", "nothing-to-remove",
    finds: "`key-` with a word that is not in the list.",
    why: "The word is misspelt or the list has changed, so the entry you want to remove is still there.",
    example: "services-: [fibrelb]", instead: "services-: [fiberlb]")
  static let listedTwice = Rule(
    "PR036", "listed-twice",
    finds: "A duplicate entry in a list.",
    why: "The second entry is usually a typo for another name.",
    example: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node02]}}",
    instead: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03]}}")
  static let ambiguousValue = Rule(
    "PR037", "ambiguous-value",
    finds: "A value in a configuration file that YAML readers interpret differently: 0640, 1.50, 0x1f.",
    why: "A number would lose digits or turn into a string, and the profile would not show it.",
    example: "files: {config: {toml: {version: 1.10}}}",
    instead: "files: {config: {toml: {version: \"1.10\"}}}")
  static let commandStart = Rule(
    "PR038", "command-without-program",
    finds: "A command that does not start with one of the service's programs or an absolute path.",
    why: "systemd starts programs by path and expands no variables or shell syntax in the first word.",
    example: "command: [--config, {file: config}]",
    instead: "command: [{program: server}, --config, {file: config}]")
  static let contradiction = Rule(
    "PR039", "contradiction",
    finds: "Two contradictory settings, such as an estimate longer than the timeout.",
    why: "One of them would be ignored, or the step would always fail.",
    example: "start: {estimate: 2min, timeout: 90s}", instead: "start: {estimate: 2min, timeout: 5min}")
  static let variableTwice = Rule(
    "PR040", "variable-twice",
    finds: "A variable that is set in both environment and environment-file.",
    why: "systemd always uses the value from the file, whatever the order.",
    example: "environment: {PORT: 1}\nenvironment-file: {path: /etc/iam/env, entries: {PORT: 2}}",
    instead: "environment-file: {path: /etc/iam/env, entries: {PORT: 2}}")
  static let unreadableFile = Rule(
    "PR041", "unreadable-file",
    finds: "A file or secret that the service's user cannot read.",
    why: "The service fails with `Permission denied` at its first start on the node.",
    example: "credentials: {pass: {secret: pass, path: /opt/x/pass}}  # and no user",
    instead: "user: x\ncredentials: {pass: {secret: pass, path: /opt/x/pass}}")
  static let wrongTransport = Rule(
    "PR042", "wrong-transport",
    finds: "A UDP port for something that connects over TCP: a probe, a join step or a setup step.",
    why: "Nothing answers there, and the step waits until it times out.",
    example: "ports: {dns: {udp: 53}}\nhealth: {live: {tcp: dns}}",
    instead: "ports: {dns: {udp: 53}}\nhealth: {live: {dns: dns, name: health.local}}")
  static let postureOfOneNode = Rule(
    "PR043", "posture-of-one-node",
    finds: "A posture fact built from values that differ between nodes.",
    why: "Posture facts must be equal on all members of a cluster, so this one would always fail.",
    example: "posture: {name: {node: name}}", instead: "posture: {cluster-name: {node: fleet}}")
  static let directoryTwice = Rule(
    "PR044", "directory-twice",
    finds: "Two state directories of one service with the same path.",
    why: "They are the same directory: their data is not separated, and its size is counted twice.",
    example: "state: {data: 10GiB, logs: 1GiB}",
    instead: "state: {data: {path: flaredb/data, size: 10GiB}, logs: {path: flaredb/logs, size: 1GiB}}")
  static let reservedPath = Rule(
    "PR045", "reserved-path",
    finds: "A service's file or secret at a path that the system uses or clears.",
    why:
      "The file would replace one of the system's, such as the user database, or vanish at the next boot.",
    example: "files: {users: {path: /etc/passwd}}", instead: "files: {users: {path: /etc/flaredb/users}}")
  static let noHardwareReport = Rule(
    "PR046", "no-hardware-report",
    finds:
      "A file under `facter` that is not a nixos-facter report: version, system or hardware is missing.",
    why: "NixOS reads it during evaluation, and either fails there or boots without the right drivers.",
    example: "facter: facter/node01.json  # an empty file",
    instead: "sudo nix run nixpkgs#nixos-facter -- -o facter/node01.json  # on the machine")
  static let earlierVersion = Rule(
    "PR047", "earlier-version",
    finds: "A fleet that requires a later version of imagegen than the one that reads it.",
    why: "An earlier version does not know all keys of the fleet, or builds something else from them.",
    example: "fleet: {schema: 1, name: mycloud, imagegen: 9.0.0}", instead: "imagegen 9.0.0 or later")
  static let olderValue = Rule(
    "PR050", "yaml-1.1-value", .warning,
    finds: """
      An unquoted value in a configuration file that is a truth or a number in YAML 1.1: yes, no, on, off, 1_000, 1:30.
      """,
    why: "imagegen reads YAML 1.2, where it is a string, so the program gets \"yes\" instead of true.",
    example: "files: {config: {toml: {tls: yes}}}", instead: "files: {config: {toml: {tls: true}}}")
  static let literalPlaceholder = Rule(
    "PR051", "literal-placeholder", .warning,
    finds: "`{address}`, `{fqdn}`, `{host}` or `{port}` in a value, outside `as`.",
    why: "Placeholders are only replaced in `as`, so the program gets the braces.",
    example: "environment: {URL: \"http://{address}:{port}\"}",
    instead: "environment: {URL: {address: api, as: \"http://{address}:{port}\"}}",
    ignoreWhen: "The program replaces the placeholder itself.")
  static let ignoredFile = Rule(
    "PR053", "profile-not-read", .warning,
    finds: "A file among the profiles whose name contains `.yaml` but does not end in it, or a `fleet.yml`.",
    why: "imagegen does not read the file, so its node, role or service does not exist.",
    example: "nodes/node04.yaml.txt", instead: "nodes/node04.yaml",
    ignoreWhen: "It is a copy that you keep.")
  static let unusedService = Rule(
    "PR054", "unused-service", .note,
    finds: "A service that runs on no node.",
    why: "No output contains the service, and most of its mistakes are found only on a node.",
    example: "services/web.yaml, and no `services: [web]` in a role or node",
    instead: "services+: [web]  # in a role or node",
    ignoreWhen: "You will add it to a node later.")
  static let unknownDistribution = Rule(
    "PR055", "unknown-distribution", .warning,
    finds:
      "A misspelt distribution, a version that its os-release cannot contain, or a newer systemd than it has.",
    why: "`imagegen-install` compares both with the node and refuses to install.",
    example: "target: {distribution: debain, version: bookworm}",
    instead: "target: {distribution: debian, version: \"12\"}")
  static let unusableModule = Rule(
    "PR060", "unusable-nix-module",
    finds:
      "A NixOS module of your own that has a syntax error, or refers to `<nixpkgs>` or another search path.",
    why: "Nix stops when it evaluates the fleet's flake, so no node can be installed or updated.",
    example: "imports = [ <nixpkgs/nixos/modules/profiles/minimal.nix> ];  # in nix/web.nix",
    instead: "imports = [ \"${modulesPath}/profiles/minimal.nix\" ];")
}
