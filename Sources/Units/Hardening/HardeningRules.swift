public import Diagnostics

/// The rules of sandboxes in profiles.
public enum HardeningRules {
  static let unknownPreset = Rule(
    "PR080", "unknown-sandbox-preset",
    finds: "An unknown sandbox preset.",
    why: "The service would run without the sandbox that the profile asks for.",
    example: "sandbox: {preset: network-deamon}",
    instead: "sandbox: {preset: network-daemon}")

  static let unknownDirective = Rule(
    "PR081", "unknown-sandbox-directive",
    finds: "A sandbox exception for something that is not a sandbox directive.",
    why: "systemd would ignore the line with a warning, and the exception would have no effect.",
    example: "except: {PrivateDevice: {value: no, reason: \"opens /dev/kvm\"}}",
    instead: "except: {PrivateDevices: {value: no, reason: \"opens /dev/kvm\"}}")

  static let missingReason = Rule(
    "PR082", "sandbox-exception-without-reason",
    finds: "A sandbox exception without a reason.",
    why: "A later reviewer cannot tell whether the exception is still needed.",
    example: "except: {MemoryDenyWriteExecute: {value: no, reason: \"\"}}",
    instead: "except: {MemoryDenyWriteExecute: {value: no, reason: \"LuaJIT generates code\"}}")

  static let badValue = Rule(
    "PR083", "sandbox-exception-value",
    finds: "A sandbox exception whose value contains a line break or another control character.",
    why: "It would end the line in the unit file, and systemd would read the rest as another directive.",
    example: "except: {UMask: {value: \"0022\\nUser=root\", reason: \"shared files\"}}",
    instead: "except: {UMask: {value: \"0022\", reason: \"shared files\"}}")

  static let needsRoot = Rule(
    "PR084", "sandbox-needs-root",
    finds: "A root-only preset on a service that runs as another user.",
    why: """
      DynamicUser= gives the service a private view of the file system, so its mounts never reach the host. \
      Any other non-root user cannot mount at all.
      """,
    example: "sandbox: {preset: container-host}",
    instead: "user: root\nsandbox: {preset: container-host}")

  static let emptyException = Rule(
    "PR085", "sandbox-exception-without-effect", .warning,
    finds: "A sandbox exception that repeats the preset's own value.",
    why: "It looks like a weaker sandbox, and distracts from the exceptions that matter.",
    example: "sandbox: {preset: network-daemon, except: {PrivateTmp: {value: yes, reason: \"…\"}}}",
    instead: "sandbox: {preset: network-daemon}",
    ignoreWhen: "You expect the preset to change.")

  static let privilegedPort = Rule(
    "PR086", "sandbox-denies-port", .warning,
    finds: "A sandbox exception that removes CAP_NET_BIND_SERVICE from a service with a port below 1024.",
    why: "A process needs this capability to bind to such a port, even as root (ip(7)).",
    example:
      "ports: {dns: {udp: 53}}\nsandbox: {except: {AmbientCapabilities: {value: \"\", reason: \"…\"}}}",
    instead: "ports: {dns: {udp: 53}}\nsandbox: {preset: network-daemon}",
    ignoreWhen:
      "The service gets the port from a socket unit, or net.ipv4.ip_unprivileged_port_start allows it.")

  static let droppedItems: Rule = .init(
    "PR088", "sandbox-exception-drops-items", .warning,
    finds: "A sandbox exception that replaces a list of the preset, and so drops some of its items.",
    why: """
      A plain value is the whole list. A service whose filter allows only `@chown` ends without a message, and one \
      whose filter only denies `@mount` may make every other call.
      """,
    example: "except: {SystemCallFilter: {value: \"@chown\", reason: \"…\"}}",
    instead: "except: {SystemCallFilter+: {value: \"@chown\", reason: \"…\"}}",
    ignoreWhen: "You mean to replace the list. Write `SystemCallFilter=` to say so.")

  static let impossibleOperation: Rule = .init(
    "PR089", "sandbox-exception-operator",
    finds:
      "A `+` or `-` on a directive that is no list, the removal of a missing item, or a list that is replaced twice.",
    why: "The sandbox would not be the one that the profile describes.",
    example: "except: {PrivateDevices-: {value: yes, reason: \"opens /dev/kvm\"}}",
    instead: "except: {PrivateDevices: {value: no, reason: \"opens /dev/kvm\"}}")

  static let cancelledSetting: Rule = .init(
    "PR170", "sandbox-setting-cancelled",
    finds: "A sandbox exception or a path in `writes` that another setting of the unit cancels.",
    why: """
      systemd loads the unit without a message, and the service stays restricted. A service without `user` has \
      DynamicUser=, which implies six restrictions.
      """,
    example: "sandbox: {except: {PrivateTmp: {value: no, reason: \"shares /tmp\"}}}",
    instead: "user: app\nsandbox: {except: {PrivateTmp: {value: no, reason: \"shares /tmp\"}}}")

  static let restrictedWithoutSandbox: Rule = .init(
    "PR171", "no-sandbox-without-user", .warning,
    finds: "The preset `none` for a service without `user`.",
    why: """
      DynamicUser= still makes the file system read-only, gives the service a /tmp of its own, and forbids new \
      privileges. A program that fails here may therefore still be stopped by a restriction.
      """,
    example: "sandbox: {preset: none}",
    instead: "user: app\nsandbox: {preset: none}",
    ignoreWhen: "You want these restrictions, and no others.")

  /// All of them, in order of code.
  public static let all: [Rule] = [
    unknownPreset, unknownDirective, missingReason, badValue, needsRoot, emptyException, privilegedPort,
    droppedItems, impossibleOperation, cancelledSetting, restrictedWithoutSandbox,
  ]
}
