public import Diagnostics

/// What can be wrong with a resolved service once it is to become a unit.
public enum NodeUnitRules {
  static let hiddenFile = Rule(
    "PR098", "hidden-file", .warning,
    finds: "A configuration file in /home, /root or /var/tmp, where the service's sandbox hides it.",
    why: "The file is installed, but the service does not find it.",
    example: "files: {config: {path: /home/app/app.toml, …}}",
    instead: "files: {config: {path: /etc/app/app.toml, …}}",
    ignoreWhen: "The file is for another program.")

  static let enclosedFile = Rule(
    "PR099", "file-in-written-directory",
    finds: "A file, program or secret of a release inside a directory that a service writes to.",
    why: """
      The installer would create the directory for root before the service's user gets it, and systemd-tmpfiles \
      refuses to set an owner below a user's directory. The service could also replace the signed file.
      """,
    example: "user: redis\nwrites: [/srv/redis]\nfiles: {config: {path: /srv/redis/redis.conf, …}}",
    instead: "user: redis\nwrites: [/srv/redis]\nfiles: {config: {path: /etc/redis/redis.conf, …}}")

  static let stateOnMountPoint = Rule(
    "PR090", "state-on-mount-point",
    finds: "A volume mounted on the state directory of a service with DynamicUser=.",
    why: """
      systemd moves that directory to /var/lib/private and replaces it with a link, which is impossible for \
      a mount point. The service fails with 238/STATE_DIRECTORY.
      """,
    example: "disk: {volumes: {data: {size: rest, mount: /var/lib/flaredb}}, …}",
    instead: "disk: {volumes: {data: {size: rest, mount: /var/lib}}, …}")

  static let unwritableValue = Rule(
    "PR091", "unwritable-value",
    finds: "A value with a character that a unit file or an environment file cannot contain.",
    why: "A line break ends the line, and systemd reads the rest as another setting.",
    example: "environment: {GREETING: \"two\\nlines\"}",
    instead: "files: {greeting: {text: \"two\\nlines\"}}")

  static let oneshotRestart = Rule(
    "PR092", "oneshot-always-restarts",
    finds: "A oneshot service with `restart: always`.",
    why: "systemd refuses the unit, because a oneshot that has finished would restart forever.",
    example: "start: {type: oneshot, restart: always}",
    instead: "start: {type: oneshot, restart: on-failure}")

  static let transientWriter = Rule(
    "PR093", "transient-account-writes", .warning,
    finds: "A service with DynamicUser= that writes outside /var/lib.",
    why: """
      The user can get a different UID at every start, so the service may no \
      longer be able to open its own files.
      """,
    example: "writes: [/opt/unibus/local_files]",
    instead: "user: unibus\nwrites: [/opt/unibus/local_files]",
    ignoreWhen: "Any user may write there.")

  static let misplacedExec: Rule = Rule(
    "PR112", "misplaced-exec", .warning,
    finds: "A line for a shell that begins with `exec`, and is more than one program with its arguments.",
    why: """
      `exec` replaces the shell with a program, so nothing after that program runs. It cannot run `cd`, or set a variable.
      """,
    example: "command: [{program: shell}, -c, exec ./migrate && ./serve]",
    instead: "command: [{program: shell}, -c, ./migrate && exec ./serve]")

  static let shellInContainer: Rule = Rule(
    "PR113", "shell-in-container", .warning,
    finds: "A container whose command is a line for a shell that does not end with `exec`.",
    why:
      "The shell ends at the signal to stop, and the container with it. The program cannot finish its work.",
    example: "command: [sh, -c, ./migrate && ./serve]",
    instead: "command: [sh, -c, ./migrate && exec ./serve]",
    ignoreWhen: "The image's shell replaces itself with its last command, as that of BusyBox does.")

  static let programInState: Rule = .init(
    "PR172", "program-in-state", .warning,
    finds: "A program in the state directory of a service without `user`, where it cannot be executed.",
    why: """
      From version 257, systemd mounts a dynamic user's state with `noexec`, and the service fails with 203/EXEC. Only \
      the preset `network-daemon` keeps that protection.
      """,
    example: "program: {app: {path: /var/lib/app/server}}\nstate: {data: 1GiB}",
    instead: "program: {app: {path: /var/lib/app/server}}\nstate: {data: 1GiB}\nuser: app")

  static let unknownPeer = Rule(
    "NX013", "peer-port-open-to-all", stopsOnlyReleases: true,
    finds: "A port for `peers` in a network without a `cidr`, in which another node has no known address.",
    why: "The firewall could admit that node only by admitting everyone.",
    example: "networks: {public: {}}  # and a node with `addresses: {public: dhcp}`",
    instead: "networks: {public: {cidr: 203.0.113.0/24}}")

  /// All of them, in order of code.
  public static let all: [Rule] = [
    unknownPeer, stateOnMountPoint, unwritableValue, oneshotRestart, transientWriter, hiddenFile,
    enclosedFile,
    misplacedExec, shellInContainer, programInState,
  ]
}
