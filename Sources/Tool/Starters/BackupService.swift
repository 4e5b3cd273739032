internal import Diagnostics

/// The service that `init --backup` writes, and what an operator has to do for it.
enum BackupService {
  static let name: String = "backup"
  static let repository: String = "backup-repository"
  private static let password: String = "backup-password"
  /// The entries of fleet.yaml. The address is a secret so that a lab never has the real one.
  static let secrets: [(String, String)] = [(repository, "{kind: given}"), (password, "{kind: password}")]

  /// - Parameters:
  ///   - databases: The services that are the PostgreSQL of Debian or NixOS.
  ///   - isOnlyForNixOS: Whether the packages get their names in nixpkgs. NixOS nodes also accept Debian's.
  static func file(databases: [String], isOnlyForNixOS: Bool = false) -> NewFleet.File {
    let packages = isOnlyForNixOS ? "restic, cacert, jq, sqlite" : "restic, ca-certificates, jq, sqlite3"
    let required: String = databases.map { $0 + ".ready" }.joined(separator: ", ")
    let text: String = """
      # Saves the data of its node every night. `imagegen deploy NODE --restore` brings it back to a new server.
      service: \(name)
      packages: [\(packages)]
      # The system's PostgreSQL on the same node is dumped. For a restore, it has to start first.
      \(databases.isEmpty ? "# requires: [postgresql.ready]" : "requires: [\(required)]")

      credentials:
        repository: {secret: \(repository)}
        password: {secret: \(password)}

      environment:
        RESTIC_REPOSITORY: {secret-value: repository}
        RESTIC_PASSWORD: {secret-value: password}
        # The name under which the repository has this node's snapshots.
        NODE: {node: name}
        # The `state` and `writes` of the node's services, also of those that you add later.
        DIRECTORIES: {node: data-directories}
        # After each backup, all other snapshots of this node are forgotten, and their data is deleted.
        KEEP: --keep-within 2d --keep-daily 7 --keep-weekly 5 --keep-monthly 12
        # Those of the directories that are neither saved nor restored:
        # SKIP: /var/lib/thumbnails /var/lib/queue
        # Units that stop during the backup, such as every database server but that PostgreSQL:
        # STOP: db.service
        # The snapshot to restore, if not the latest:
        # SNAPSHOT: 4f2a9c81
        SCRIPT: {file: script}

      tasks:
        save:
          schedule: "03:00"
          timeout: 6h
          run-as: root
          script: exec unshare --mount bash "$SCRIPT" save "$@"
        restore:
          when: restore
          timeout: 6h
          run-as: root
          script: exec unshare --mount bash "$SCRIPT" restore "$@"
        # For example, `imagegen run NODE restic -- snapshots`.
        restic:
          timeout: 6h
          run-as: root
          script: exec bash "$SCRIPT" restic "$@"

      files:
        script:
          path: /etc/restic-backup/backup.sh
          builtin: backup

      """
    return NewFleet.File("services", name, text)
  }

  /// The repository is created by hand, so that a mistyped address does not start a new history.
  static func firstRuns(_ verb: OfferedCommand.Verb, on nodes: [String], of fleet: String, place: [String])
    -> [String]
  {
    let run = { (node: String, task: String) -> String in
      "  \(OfferedCommand(verb, ["\(fleet)/\(node)", "\(name).\(task)"] + place))"
    }
    return nodes.prefix(1).map { run($0, "restic") + " -- init" } + nodes.map { run($0, "save") }
  }

  static func advice(for fleet: String, place: [String]) -> [String] {
    [
      "\(repository) is restic's address of a place away from your servers, such as rest:https://USER:PASSWORD@HOST/\(fleet)",
      "no backup can be read without its password, so keep a copy elsewhere: `\(OfferedCommand(.secretsShow, ["\(fleet)/\(password)"] + place))`",
    ]
  }
}
