internal import BootImages
internal import Building
internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles

extension BuildCommand {
  /// The options of `publish` that choose the parts of the built-in image.
  private static let imagePartOptions: [String] = ["kernel", "modules", "installer"]

  static var bootImageOptions: [OptionSpec] {
    let flag = OptionSpec(
      "boot-image",
      help: "also write the kernel and initrd that the scripts in NODE/netboot load; may download a kernel")
    return [flag] + ToolTable.image.filter { imagePartOptions.contains($0.long) }
  }

  /// Returns `nil` without `--boot-image`.
  static func imageOptions(from session: Session) throws(CommandFailure) -> ImageOptions? {
    let arguments = session.arguments
    guard arguments.flag("boot-image") else {
      if let option = imagePartOptions.first(where: { arguments.value($0) != nil }) {
        throw .usage("--\(option) has no effect without a boot image", help: "add --boot-image")
      }
      return nil
    }
    var options = ImageOptions()
    options.kernel = arguments.value("kernel")
    options.modules = arguments.value("modules")
    options.installer = arguments.value("installer")
    options.jobs = session.jobs
    return options
  }

  /// Returns the lines that say how to use the `netboot` directories, or how to complete them.
  static func advice(on images: BootImageSummary, of part: FleetSelection.Part, session: Session) -> [String]
  {
    let fleet = part.context.fleet.name.value
    let directory = "\(session.out)/\(fleet)"
    func command(for nodes: [Name]) -> OfferedCommand {
      let operands = part.isByName ? nodes.sorted().map { "\(fleet)/\($0)" } : [fleet.description]
      return OfferedCommand(.build, operands + ["--boot-image"])
    }
    var lines: [String] = []
    if let first = images.bootable.first {
      let node = images.bootable.count == 1 ? first.description : "NODE"
      lines.append(
        "boot: serve \(directory)/\(node)/netboot over HTTP, let iPXE load \(node).ipxe, and log in as root")
      lines.append(
        "note: serve only that directory, as its neighbours hold keys, and stop once the machine is installed"
      )
    }
    if !images.withoutImage.isEmpty {
      lines.append(
        "note: `\(command(for: images.withoutImage))` adds the kernel and initrd that the netboot files load")
    }
    if !images.unsupported.isEmpty {
      let names = images.unsupported.sorted().map(\.description).abridged()
      let link = part.context.profiles.folder + "/netboot-aarch64"
      var step = "put a NixOS netboot image into \(link)"
      if let attribute = images.imageAttribute {
        step =
          "run `nix build \(shellWord("path:\(directory)/flake#\(attribute)")) --out-link \(shellWord(link))`"
      }
      lines.append(
        "note: the built-in boot image does not support aarch64; for \(names), \(step), "
          + "set `netboot: {image: {nixos: netboot-aarch64}}`, and run `\(command(for: images.unsupported))`")
    }
    if !images.withoutNetboot.isEmpty, session.arguments.flag("boot-image") {
      let names = images.withoutNetboot.sorted().map(\.description).abridged()
      lines.append("note: there is no boot image for \(names); to get one, set `outputs+: [netboot]`")
    }
    return lines
  }
}
