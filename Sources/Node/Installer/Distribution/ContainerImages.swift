internal import Bundles
internal import InstallerCalls

/// Manages Podman's store as a cache of the container images in the node's releases.
struct ContainerImages {
  let tree: NodeTree
  let root: String
  let console: Console

  /// The directory in which a container's launcher records each image: a file named after its ID, with the store's options.
  private static let recordDirectory: String = NodePaths.dataDirectory + "/images"
  /// The script that removes unused images. Its arguments are the record directory and the sets of the releases that stay.
  ///
  /// It first cleans up after containers whose units have changed to plain programs. An image that the host has also
  /// tagged only loses imagegen's tag.
  private static let cleanupScript: String = """
    exec 2>&1
    status=0 records=$1
    shift
    for script in /run/imagegen-containers/*/script; do
      name=${script%/*} && name=${name##*/}
      [ -e "$script" ] && ! grep -qsF "$script" "/etc/systemd/system/$name.service" || continue
      running=$(bash "$script" podman ps --sync --quiet --filter "name=^$name\\$" --filter status=running) &&
        { [ -n "$running" ] || bash "$script" clean; } || status=1
    done
    for record in "$records"/*; do
      name=${record##*/} && id=${name%.*}
      for set; do
        for blob in "$set"/files/opt/*/image/blobs/sha256/"$id"; do [ ! -e "$blob" ] || continue 3; done
      done
      [ -e "$record" ] || continue
      podman="podman $(cat "$record")"
      $podman image exists "$id"
      case $? in
        0) $podman tag "$id" "localhost/imagegen/$id" && $podman rmi --no-prune "localhost/imagegen/$id" >/dev/null ;;
        1 | 127) ;;
        *) false ;;
      esac && rm "$record" || status=1
    done
    exit $status
    """

  /// Unpacks a release's images into Podman's store in advance, so that this cannot delay or fail the switch.
  func unpackImages(of release: InstalledRelease) throws(InstallerError) {
    guard root == "/" else { return }
    for launcher in release.manifest.host.containers {
      let storedLauncher = "/" + NodePaths.stored(launcher, in: release.id)
      if let cause = runShell(arguments: ["exec bash \"$1\" unpack 2>&1", "unpack", storedLauncher]) {
        throw InstallerError(
          .storage, "Podman cannot unpack the image: \(cause)",
          subject: "/" + NodePaths.parent(of: launcher) + "/image",
          help: "make room in /var/lib/containers and /var/tmp, or make `podman info` work on the node")
      }
    }
  }

  /// Removes the images that no retained release uses. After a failure it logs a warning, and the next run tries again.
  ///
  /// - Parameter isDeparting: Whether imagegen is leaving the host, so that no release is retained.
  func removeUnusedImages(isDeparting: Bool = false) {
    guard root == "/" else { return }
    let hasRecords = ignoringIOErrors { () throws(InstallerError) in
      try tree.find(Self.recordDirectory) != nil
    }
    guard hasRecords == true else { return }
    let releaseIDs = ignoringIOErrors { () throws(InstallerError) in
      try ReleaseTransaction(tree).readReferencedReleaseIDs()
    }
    guard let releaseIDs else { return }
    let sets = isDeparting ? [] : releaseIDs.sorted().map { "/" + NodePaths.set($0) }
    if let cause = runShell(arguments: [Self.cleanupScript, "sweep", "/" + Self.recordDirectory] + sets) {
      console.log(.warning, "an image that no release has stays in Podman's store: \(cause)")
    }
  }

  /// Runs `sh -c` with the arguments. Returns an error message if it fails, and `nil` if it succeeds.
  private func runShell(arguments: [String]) -> String? {
    let result = tree.calls.run(
      ["sh", "-c"] + arguments, input: [], outputLimit: 1 << 18, milliseconds: 1_800_000)
    if result.status == 0 { return nil }
    return result.outputLines.last ?? "status \(result.status)"
  }
}
