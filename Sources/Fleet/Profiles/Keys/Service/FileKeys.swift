internal import Digests
internal import FleetModel

/// The keys of a file or directory in a service's `files`.
enum FileKeys {
  static let schema: ObjectSchema = .init(
    "a file",
    keys: [
      path, mode, owner, group, toml, json, yaml, env, text, source, url, sha256, builtin, directory, link,
      absent, build,
      exclude, publicFiles, fill, keep, restart, afterChange, readOnNixOS,
    ])

  /// The value stays a text, because a final slash is only valid if the path names a directory.
  static let path: Key<String> = .init(
    "path", type: Grammar.fileOrDirectoryPath, summary: "Path of the file.",
    defaultDescription: "`/etc/SERVICE/NAME.FORMAT`, or `/etc/SERVICE/NAME` for a directory",
    example: "/etc/store/store.toml")

  static let mode: DefaultedKey<FileMode> = .init(
    "mode", type: permissions,
    summary: """
      Permissions of the file. Without this key, an executable `source` gets 0755, and only its owner can read a file \
      with a secret or with `keep`, and its `group` if it has one. A `directory` may have the setgid and sticky bits.
      """,
    default: "0644", origin: "file.mode", example: "\"0640\"")

  static let owner: DefaultedKey<AccountName> = .init(
    "owner", type: Grammar.account,
    summary:
      "Owner of the file. Without this key, a file with a secret or with `keep` belongs to the service's `user`.",
    default: "root", origin: "file.owner", example: "store")

  static let group: Key<AccountName> = .init(
    "group", type: Grammar.group, summary: "Group of the file.", defaultDescription: "that of its owner",
    example: "www-data")

  static let toml: Field = .init(
    "toml", type: .content, summary: "Content as a TOML table.",
    example: "{listen: {listen: api}, node: {node: name}}")

  static let json: Field = .init(
    "json", type: .content, summary: "Content as a JSON value.",
    example: "{listen: {listen: api}, node: {node: name}}")

  static let yaml: Field = .init(
    "yaml", type: .content, summary: "Content as a YAML value.",
    example: "{listen: {listen: api}, node: {node: name}}")

  static let env: Field = .init(
    "env", type: .map(key: Grammar.variable, value: .argument), summary: "Content as environment variables.",
    example: "{NODE_NAME: {node: name}}")

  static let text: Key<String> = .init(
    "text", type: Grammar.lines, acceptsReference: true, summary: "Content as plain text.",
    example: "maintenance window on Sundays")

  static let source: Key<String> = .init(
    "source", type: Grammar.sourcePath,
    summary: "Text file or directory in the git repository to copy, relative to the fleet's directory.",
    example: "../../shop.ini")

  static let url: Key<String> = ProgramKeys.url

  static let sha256: Key<SHA256Digest> = ProgramKeys.sha256

  static let builtin: Key<BuiltinFile> = .init(
    "builtin", type: Grammar.cases(), summary: "Content that comes with imagegen, and is updated with it.",
    example: "backup")

  static let directory: DefaultedKey<Bool> = .init(
    "directory", type: Grammar.boolean,
    summary: """
      Whether the entry is a directory whose content belongs to the node. One that exists keeps the owner, group \
      and mode that the entry does not name.
      """,
    default: "false", example: "true")

  static let link: Key<String> = .init(
    "link", type: linkTarget, acceptsReference: true,
    summary: "Target of a symbolic link at `path`, which is absolute or relative to the link's directory.",
    example: "../sites-available/wiki")

  static let absent: DefaultedKey<Bool> = .init(
    "absent", type: Grammar.boolean,
    summary: "Whether nothing may be at `path`. What is there is hidden, and returns when the entry goes.",
    default: "false", example: "true")

  static let build: Field = ProgramKeys.build

  static let exclude: ListKey<String> = .init(
    "exclude", of: Grammar.innerPath,
    summary:
      "Files and directories that nodes do not get, if the source or the output of `build` is a directory.",
    effect: .outputs([.bundle]), example: "[drafts]")

  static let publicFiles: ListKey<String> = ProgramKeys.publicFiles

  static let fill: Field = .init(
    "fill", type: .map(key: FileFilling.marker, value: .content),
    summary: """
      Values for markers of your choice in `text` or `source`. A list repeats the marker's line, and an \
      empty one drops it.
      """,
    example: "{\"@PORT@\": {port: api}}")

  static let keep: ListKey<String> = .init(
    "keep", of: FileFilling.marker,
    summary: """
      Beginnings of the lines that belong to a daemon which rewrites the file. Only the first file has the \
      profile's.
      """,
    example: "[replicaof]")

  static let restart: DefaultedKey<Bool> = .init(
    "restart", type: Grammar.boolean,
    summary: "Whether a change restarts the service although it has `reload`.", default: "false",
    example: "true")

  static let afterChange: Field = .init(
    "after-change", type: .list(.argument, minimum: 1),
    summary:
      "Command that runs as root when a node gets the file or it changes, before services start or reload.",
    effect: .outputs([.bundle]), example: "[/usr/sbin/postmap, /etc/postfix/transport]")

  static let readOnNixOS: DefaultedKey<Bool> = .init(
    "read-on-nixos", type: Grammar.boolean,
    summary:
      "Whether a program reads the file on NixOS, although NixOS's own programs do not look at that path.",
    default: "false", effect: .fact, example: "true")

  /// The grammar of `mode`. Only `PathEntryResolution` reads the setgid and sticky bits.
  private static let permissions: ParsedGrammar<FileMode> = ScalarType(
    Grammar.mode.scalarType.expected, pattern: "^(0o?|[1-3])?[0-7]{3}$"
  ) { DirectoryMode($0) != nil }.parsed { DirectoryMode($0)?.permissions }

  private static let linkTarget: ScalarType = .init("a path without spaces", pattern: "^[^ ]+$") { text in
    (1...1024).contains(text.utf8.count) && text.utf8.allSatisfy { (33...126).contains($0) }
  }
}
