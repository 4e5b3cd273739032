internal import Diagnostics

/// Where a valid profile does something other than its author means.
enum IntentRules {
  /// All of them, in order of code.
  static let all: [Rule] = [
    idleKey, deferredKey, pathAsSecret, referenceInText, listOnOneLine, taskAsRoot,
    stateOfInstances, unkeptDatabase, lenientProbe, DroppedItemCheck.rule, unfollowedRedirect,
    copiedBackupScript, runningDatabase, backupAgainstMajority, backupBesideContainers, ReloadCheck.rule,
    ProcessSettingCheck.rule,
  ]

  static let idleKey = Rule(
    "PR100", "key-without-effect", .warning,
    finds: "A key that has no effect on a node, given its target and its outputs.",
    why: """
      The node does not get what the profile says: a package is missing, or a removed SSH key still logs in. \
      `imagegen explain KEY` says where a key has an effect.
      """,
    example: "target: {distribution: fedora, version: \"42\"}\npackages: [jq]",
    instead: "target: {distribution: fedora, version: \"42\"}  # and `dnf install jq` on the node",
    ignoreWhen: "The key describes what something else sets up. To spare single nodes, set it to null there.")
  static let deferredKey = Rule(
    "PR101", "key-not-applied-by-deploy", .note,
    finds:
      "A key that takes effect only at the node's next boot, or only in a step that imagegen does not carry out.",
    why: "`imagegen deploy` reports success, and the running node keeps its former setting.",
    example: "target: {distribution: debian, version: \"12\"}\nkernel: {modules: [overlay]}",
    instead: "kernel: {modules: [overlay]}  # and `modprobe overlay` on the node after the deploy",
    ignoreWhen: "The node has booted, or was installed, since the key changed.")
  static let pathAsSecret = Rule(
    "PR102", "path-as-secret", stopsOnlyReleases: true,
    finds: "The path of a secret's file in a variable, key or option that is named like the secret itself.",
    why: """
      The program takes the path for its password, and anyone can guess that. If the program does expect a path \
      there, write {secret: NAME, as-path: true}.
      """,
    example: "environment: {POSTGRES_PASSWORD: {secret: password}}",
    instead: "environment: {POSTGRES_PASSWORD: {secret-value: password}}")
  static let lenientProbe: Rule = Rule(
    "PR146", "probe-accepts-400", .warning,
    finds: "An HTTP probe that accepts the status 400 beside 200.",
    why: """
      Frameworks such as Django answer 400 to a name that they do not allow, before any of the app's code runs. The node \
      then keeps a release whose pages all fail.
      """,
    example: "health: {ready: {http: web, status: [200, 400]}}",
    instead: "health: {ready: {http: web, headers: {Host: shop.my.example}}}",
    ignoreWhen: "400 is the app's own answer to this request. Write `status: [400]` to say so.")
  static let unfollowedRedirect: Rule = .init(
    "PR149", "probe-accepts-redirects", .warning,
    finds: "An HTTP probe that accepts 200 and every kind of redirect, and does not follow them.",
    why:
      "Most apps with accounts redirect to their login. The node keeps a release in which that page fails.",
    example: "health: {ready: {http: web, status: [200, 301, 302, 303, 307, 308]}}",
    instead: "health: {ready: {http: web, follow-redirects: true}}",
    ignoreWhen: "The redirect itself shows that the service works. Write `follow-redirects: false` to say so."
  )
  static let referenceInText = Rule(
    "PR103", "reference-in-text", .warning,
    finds: "A reference to something that the service has, typed inside a text.",
    why: "A reference is only replaced where it is the whole value, so the program gets the braces.",
    example: "files: {site: {text: \"listen {port: http};\"}}",
    instead: "files: {site: {text: {address: http, as: \"listen {port};\"}}}",
    ignoreWhen: "The program reads the braces itself. Quote the name to say so: {port: \"http\"}.")
  static let listOnOneLine = Rule(
    "PR104", "list-on-one-line", .warning,
    finds: "An `each` reference without `join` as the text of a file.",
    why: "The file gets all nodes on one line, with spaces between them.",
    example: "files: {pool: {text: {each: db, port: sql, as: \"server {address}:{port}\"}}}",
    instead: "files: {pool: {text: {each: db, port: sql, as: \"server {address}:{port}\", join: \"\\n\"}}}")
  static let taskAsRoot = Rule(
    "PR143", "task-runs-as-root", stopsOnlyReleases: true,
    finds: "A task without `run-as` in a service that has `state` and no `user`.",
    why: """
      The task runs as root and the service does not. A directory or a database that the task creates belongs to root, \
      so the service cannot write to it, although the rollout succeeds. If the task needs root, write `run-as: root`.
      """,
    example: "state: {data: 1GiB}\ntasks: {migrate: {when: before-rollout, script: ./migrate}}",
    instead:
      "state: {data: 1GiB}\ntasks: {migrate: {when: before-rollout, run-as: service, script: ./migrate}}")
  static let stateOfInstances: Rule = Rule(
    "PR144", "state-of-instances", stopsOnlyReleases: true,
    finds: "A `state` reference in the command, a variable or a file of a service with `instances`.",
    why: """
      The program gets the directory above those of the instances, and cannot write there. A task may name that directory \
      in its own `environment`.
      """,
    example: "instances: [a, b]\ncommand: [{program: worker}, {state: data}]",
    instead: "instances: [a, b]\ncommand: [{program: worker}, {env: STATE_DIRECTORY}]")
  static let unkeptDatabase: Rule = Rule(
    "PR145", "database-without-restore", stopsOnlyReleases: true,
    finds: """
      A service with data that its node's backup does not save, or cannot restore. On a node that the fleet's backup \
      leaves out, this is a warning.
      """,
    why: """
      A new server would go live without that data. Every existing unit may have data, unless it is known to be \
      stateless, as nginx is. If the data can be made again, as that of a cache can, write `has-data: false`.
      """,
    example: "existing-unit: mariadb",
    instead: "existing-unit: mariadb\nstate: {data: {path: mysql}}")
  static let copiedBackupScript: Rule = .init(
    "PR150", "copied-backup-script", stopsOnlyReleases: true,
    finds: "A copy of imagegen's backup script in a profile, as `init --backup` of 0.4.0 wrote it.",
    why: """
      No fix reaches the copy. It does not notice that a database writes during the backup, and a request can start \
      a unit that it has stopped. The built-in script restores the copy's snapshots. To maintain the script yourself, \
      delete its second line, the usage.
      """,
    example: "files: {script: {path: /etc/restic-backup/backup.sh, text: \"#!/bin/bash …\"}}",
    instead: "files: {script: {path: /etc/restic-backup/backup.sh, builtin: backup}}")
  static let runningDatabase: Rule = .init(
    "PR151", "backup-of-running-database", stopsOnlyReleases: true,
    finds:
      "A database or a cluster's member that keeps running during the backup, or an unknown unit in the backup's `STOP`.",
    why: """
      If it writes to its files in place, the backup fails. If it holds its latest data in memory, the snapshot \
      lacks that data. Every existing unit with data counts as a database. So does a program or container that is a \
      well-known database, or that another service depends on and that has no HTTP probe. If its data is in SQLite, or \
      in files that it writes once, write `safe-to-copy: true`.
      """,
    example: "environment: {DIRECTORIES: {node: data-directories}}",
    instead: "environment: {DIRECTORIES: {node: data-directories}, STOP: mariadb.service}")
  static let backupAgainstMajority: Rule = .init(
    "PR152", "backup-against-majority", .warning,
    finds: "A backup that stops a voter, and may cost the group its majority or the snapshot its data.",
    why: """
      Before the built-in script stops a voter, it asks the other voters whether they are a majority. That needs \
      a TCP port at which they reach each other.
      """,
    example: "environment: {STOP: kv.service}  # kv has only a UDP port",
    instead: "environment: {STOP: kv.service, INTERRUPT: kv}",
    ignoreWhen: "You accept an outage during the backup. Name the group in `INTERRUPT` to say so.")
  static let backupBesideContainers: Rule = .init(
    "PR153", "backup-beside-containers", stopsOnlyReleases: true,
    finds: "A service with the preset `container-host` that the backup stops.",
    why: """
      Its containers keep running while it is stopped. If they write to a saved directory, the snapshot has files from \
      different moments.
      """,
    example: "environment: {STOP: k3s.service}",
    instead: "environment: {STOP: k3s.service, CONTAINERS_WITHOUT_DATA: k3s.service}")
}
