internal import Bundles
internal import InstallerCalls

/// Podman's store as a cache of the images that the node's releases have.
struct ContainerImages {
  let tree: NodeTree
  let root: String
  let console: Console

  /// The script of a container writes a file for each image that it brings, named by its id, with the options for its store.
  private static let records: String = NodePaths.dataDirectory + "/images"
  /// sweep RECORDS [SET]…. A unit that has become a program's did not clean up after its container.
  /// An image with a name of the host's besides ours only loses ours.
  private static let script: String = """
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

  /// Before the switch, which would otherwise take that long, and could fail for it.
  func unpackImages(of release: InstalledRelease) throws(InstallerError) {
    guard root == "/" else { return }
    for launcher in release.manifest.host.containers {
      let script: String = "/" + NodePaths.stored(launcher, in: release.id)
      guard let cause = failure(of: ["exec bash \"$1\" unpack 2>&1", "unpack", script]) else { continue }
      throw InstallerError(
        .storage, "Podman cannot unpack the image: \(cause)",
        subject: "/" + NodePaths.parent(of: launcher) + "/image",
        help: "make room in /var/lib/containers and /var/tmp, or make `podman info` work on the node")
    }
  }

  /// Removes the images that no kept release has. What fails is tried again by the next run.
  ///
  /// - Parameter isLeaving: Whether the releases go too.
  func removeUnusedImages(isDeparting isLeaving: Bool = false) {
    guard root == "/",
      ignoringIOErrors({ () throws(InstallerError) in try tree.find(Self.records) != nil }) == true
    else { return }
    guard
      let kept = ignoringIOErrors({ () throws(InstallerError) in
        try ReleaseTransaction(tree).readReferencedReleaseIDs()
      })
    else {
      return
    }
    let sets: [String] = isLeaving ? [] : kept.sorted().map { "/" + NodePaths.set($0) }
    guard let cause = failure(of: [Self.script, "sweep", "/" + Self.records] + sets) else { return }
    console.log(.warning, "an image that no release has stays in Podman's store: \(cause)")
  }

  private func failure(of words: [String]) -> String? {
    let run: NodeRun = tree.calls.run(
      ["sh", "-c"] + words, input: [], outputLimit: 1 << 18, milliseconds: 1_800_000)
    guard run.status != 0 else { return nil }
    return run.output.split(separator: 10).last.map { String(decoding: $0, as: UTF8.self) }
      ?? "status \(run.status)"
  }
}
