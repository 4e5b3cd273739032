internal import Diagnostics
internal import Digests
internal import FleetModel

extension DownloadedFile {
  /// Unpacks `$src` into `$out` without its single top directory, and without the names in `$excluded`.
  private static let unpacking: String = """
    mkdir tree && "$libarchive/bin/bsdtar" --extract --directory tree --file "$src" && chmod -R u+rwX tree
    top=$(ls -A tree)
    if [ -d "tree/$top" ] && [ ! -L "tree/$top" ]; then mv "tree/$top" "$out"; else mv tree "$out"; fi
    cd "$out" && while IFS= read -r name; do rm -rf -- "$name"; done <<<"$excluded"
    """

  /// Adds the options with which Nix fetches and verifies the file, and NixOS puts it at its path.
  func addOptions(to module: inout NixSet) {
    guard let download = step.download else { return }
    let origin = download.url.origin
    var set = NixSet()
    set.add("source", to: source(of: download), origin)
    if mode != FileMode(0o644) || owner != .root || group != nil {
      set.add("mode", to: .literal(mode.description), origin)
      set.add("user", to: .literal(owner.description), origin)
      set.add("group", to: .literal((group ?? owner).description), origin)
    }
    module.add(["environment", "etc", path.value.nameInEtc], to: .set(set), origin, startsGroup: true)
    path.addLinkToEtc(to: &module)
  }

  private func source(of download: Download) -> NixExpression {
    let origin = download.url.origin
    var arguments = NixSet()
    arguments.add("name", to: .literal("\(name.value)-download"), origin)
    arguments.add("url", to: .literal(download.url.value), origin)
    arguments.add("sha256", to: .literal(download.digest.value.description), download.digest.origin)
    let file = NixExpression.apply(.reference("pkgs", "fetchurl"), [.set(arguments)])
    guard download.isArchive else { return file }
    var variables = NixSet()
    variables.add("src", to: file, origin)
    variables.add("libarchive", to: .reference("pkgs", "libarchive"), origin)
    variables.add("excluded", to: .literal(step.excluded.joined(separator: "\n")), origin)
    return .apply(
      .reference("pkgs", "runCommand"),
      [.literal(name.value.description), .set(variables), .literal(Self.unpacking)])
  }
}
