internal import Encodings

/// What happens on a node that leaves its clusters, and on one that returns.
extension NodeShell {
  /// While this file exists, the node's cluster services do not start: without their data they might form a second cluster.
  static let removalMarker = "/var/lib/imagegen/removed"

  /// Stops units for good, and renames what a former member must not return with. Nothing is deleted.
  ///
  /// - Parameter paths: State directories and the markers of the first boot.
  public func retire(units: [String], paths: [String], on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      """
      set -e
      umask 022
      # NixOS keeps /etc/systemd/system read-only.
      for unit; do
        mkdir -p "/etc/systemd/system.control/$unit.d"
        printf '[Unit]\\nConditionPathExists=!\(Self.removalMarker)\\n' >"/etc/systemd/system.control/$unit.d/imagegen-removed.conf"
      done
      mkdir -p /var/lib/imagegen
      : >\(Self.removalMarker)
      sync
      systemctl daemon-reload
      for unit; do
        systemctl stop "$unit" || [ "$(systemctl show --property=LoadState --value "$unit")" = not-found ]
      done
      suffix=.removed-$(date -u +%Y%m%dT%H%M%S)
      for path in \(paths.map(shellWord).joined(separator: " ")); do
        [ -e "$path" ] || continue
        path=$(readlink -f "$path")
        if mountpoint -q "$path"; then
          mkdir "$path/$suffix"
          find "$path" -mindepth 1 -maxdepth 1 ! -name '.removed-*' -exec mv -t "$path/$suffix" {} +
        else
          mv -T "$path" "$path$suffix"
        fi
      done

      """, units, on: host, seconds: 300)
  }

  /// Lets the units of a removed node start again, and restarts those that are named.
  public func readmit(starting units: [String], on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      """
      rm -f \(Self.removalMarker) /etc/systemd/system.control/*.d/imagegen-removed.conf
      systemctl daemon-reload && systemd-tmpfiles --create --prefix=/var/lib
      systemctl restart --no-block "$@"

      """, units, on: host, route: .fresh)
  }
}
