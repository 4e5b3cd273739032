public import Diagnostics

/// What keeps a rollout from parting services and their data.
public enum DataRules {
  public static let leftBehind: Rule = Rule(
    "RO130", "data-left-behind",
    finds: "A data directory that starts empty or outdated, while another one loses its service.",
    why: """
      A service that was renamed or moved would be ready, and serve nothing. New data would go to the new directory, \
      and the two could not simply be joined.
      """,
    example: "service: memo  # was notes\nstate: {data: 1GiB}",
    instead: "service: memo\nstate: {data: {size: 1GiB, path: notes}}")

  public static let notRestored: Rule = Rule(
    "RO140", "not-restored",
    finds: """
      A `--restore` for nodes that have no restore task or whose data is in use, one that would start a service \
      empty, or a new node that keeps its own files in place of a backup.
      """,
    why: "A restore never overwrites data that has been served: that may be newer than any backup.",
    example: "imagegen deploy web1 --restore  # on the server that runs",
    instead: "imagegen deploy web1 --restore  # on its replacement")

  public static let lostCluster: Rule = .init(
    "RO200", "lost-cluster",
    finds: "A formed cluster with a backup, of which no voter has the data.",
    why: """
      A member of a formed cluster starts empty and gets its data from its peers, so none would get any. The backups \
      of the empty cluster would then displace those with the data.
      """,
    example: "fleet: {schema: 1, name: registry, formed: true}  # all machines are new",
    instead: "fleet: {schema: 1, name: registry}  # until `deploy --restore` has succeeded")

  public static let restoredVoters: Rule = .init(
    "RO201", "too-many-restored-voters",
    finds: "A restore of voters after which their group has more members than a bare majority.",
    why: """
      The voters' snapshots are from different times. Older members can outvote the newest, and the members can then \
      disagree for good. A bare majority has to elect the member with the newest data.
      """,
    example: "imagegen deploy registry --restore",
    instead: "imagegen deploy node02 node03 --restore --without node01")

  public static let homeLeftBehind: Rule = .init(
    "RO202", "home-left-behind",
    finds: "A service whose `HOME` would move away from a directory that has its files.",
    why: """
      The service would be ready, and lack its keys, settings or repositories. `HOME` is the first directory of `state`, \
      unless the profile sets it, so a new `state` or another order moves it.
      """,
    example: "state: {cache: {path: notes-cache}, data: 1GiB}  # cache is new",
    instead: "state: {cache: {path: notes-cache}, data: 1GiB}\nenvironment: {HOME: /var/lib/notes}")

  public static let all: [Rule] = [leftBehind, notRestored, lostCluster, restoredVoters, homeLeftBehind]
}
