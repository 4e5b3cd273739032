internal import Diagnostics
internal import FleetModel
internal import ProgramSources
internal import YAMLSources

/// `files`, `environment` and `environment-file`.
extension ServiceSchema {
  static let file = ObjectSchema(
    "a file",
    [
      Field(
        "path", .scalar(Grammar.fileOrDirectoryPath), "Path of the file.",
        default: .described("`/etc/SERVICE/NAME.FORMAT`, or `/etc/SERVICE/NAME` for a directory"),
        example: "/etc/store/store.toml"),
      Field(
        "mode", .scalar(Grammar.mode), "Permissions of the file.", default: .value("0644"),
        example: "\"0640\""),
      Field(
        "owner", .scalar(Grammar.account), "Owner of the file.", default: .value("root"), example: "store"),
      Field(
        "toml", .content, "Content as a TOML table.", example: "{listen: {listen: api}, node: {node: name}}"),
      Field(
        "json", .content, "Content as a JSON value.", example: "{listen: {listen: api}, node: {node: name}}"),
      Field(
        "env", .map(key: Grammar.variable, value: word), "Content as environment variables.",
        example: "{NODE_NAME: {node: name}}"),
      Field(
        "text", .value(Grammar.lines), "Content as plain text.", example: "maintenance window on Sundays"),
      Field(
        "source", .scalar(Grammar.sourcePath),
        "Text file or directory in the git repository to copy, relative to the fleet's directory.",
        example: "../../shop.ini"),
      Field(
        "builtin", .scalar(Grammar.choice(BuiltinFile.self)),
        "Content that comes with imagegen, and is updated with it.", example: "backup"),
      build,
      Field(
        "exclude", .list(.scalar(Grammar.innerPath), minimum: 0),
        "Files and directories that nodes do not get, if the source or the output of `build` is a directory.",
        effect: .outputs([.bundle]), example: "[drafts]"),
      Field(
        "fill", .map(key: FileFilling.marker, value: .content),
        "Values for markers of your choice in `text` or `source`. A list repeats the marker's line, and an empty one drops it.",
        example: "{\"@PORT@\": {port: api}}"),
      Field(
        "keep", .list(.scalar(FileFilling.marker), minimum: 0),
        "Beginnings of the lines that belong to a daemon which rewrites the file. Only the first file has the profile's.",
        example: "[replicaof]"),
      Field(
        "restart", .scalar(Grammar.boolean),
        "Whether a change restarts the service although it has `reload`.",
        default: .value("false"), example: "true"),
    ])

  static let environmentFile = ObjectSchema(
    "an environment file",
    [
      Field("path", .scalar(Grammar.path), required: true, "Path of the file.", example: "/etc/store/env"),
      Field(
        "mode", .scalar(Grammar.mode), "Permissions of the file.", default: .value("0640"),
        example: "\"0600\""),
      Field(
        "owner", .scalar(Grammar.account), "Owner of the file.", default: .value("root"), example: "store"),
      Field(
        "entries", .map(key: Grammar.variable, value: word), required: true, "Variables, in order.",
        example: "{NODE_NAME: {node: name}}"),
    ])
}
