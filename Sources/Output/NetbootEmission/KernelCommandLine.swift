public import Diagnostics
public import FleetModel

/// The kernel's command line of a node that boots from the network, proved to arrive as it is.
public struct KernelCommandLine: Sendable {
  /// In order.
  public let words: [String]

  /// Most bytes the kernel takes: `cmdline_size` in its setup header (Linux boot protocol, 0x238).
  public static let limit = 2047
  /// Bytes left for what is not known before the image is built and published: `init=/nix/store/…`,
  /// and the generation.
  public static let reserve = 256

  /// Returns the line that a boot loader passes. With UEFI, iPXE before 2023-02 hands over only the initrds that it names.
  public static func text(of words: [String], loading initrds: [String]) -> String {
    (initrds.map { "initrd=\($0)" } + words).joined(separator: " ")
  }

  /// The command line of a node: consoles, restart on panic, the profile's arguments, who it is.
  ///
  /// - Parameters:
  ///   - imageArguments: The arguments that the image itself needs, which come first.
  ///   - prefix: what stands before it once loaded: on UEFI iPXE puts the image's name and the
  ///     `initrd=` words in front.
  public static func checked(for node: Node, imageArguments: [String] = [], prefix: String) -> Checked<
    KernelCommandLine
  > {
    var report = Report()
    for argument in node.kernelArguments {
      let word = argument.value
      if let fault = fault(of: word) {
        report.add(
          Diagnostic(
            NetbootRules.commandLineWord, "kernel argument '\(word)' \(fault)", at: argument.span,
            help: "change or remove it: iPXE has no quoting or escaping",
            node: node.name.value.description))
      } else if ["init=", "initrd=", "imagegen."].contains(where: word.hasPrefix) {
        report.add(
          Diagnostic(
            NetbootRules.reservedWord, "kernel argument '\(word)' is already set by the boot script",
            at: argument.span, help: "remove it", node: node.name.value.description))
      }
    }
    let nodeArguments = words(for: node)
    let line = KernelCommandLine(words: imageArguments.filter { !nodeArguments.contains($0) } + nodeArguments)
    let size = prefix.utf8.count + 1 + line.words.joined(separator: " ").utf8.count + reserve
    if size > limit {
      report.add(
        Diagnostic(
          NetbootRules.commandLineLength,
          """
          the kernel command line has \(size) bytes (\(reserve) reserved for the boot loader); the kernel \
          accepts \(limit)
          """,
          at: node.kernelArguments.last?.span ?? node.name.span,
          help: "shorten `arguments` under `kernel` by \(size - limit) byte\(size - limit == 1 ? "" : "s")",
          node: node.name.value.description))
    }
    return Checked(report.hasErrors ? nil : line, report)
  }

  /// Why iPXE would not hand a word on as it is; `nil` when it does.
  static func fault(of word: String) -> String? {
    if word.isEmpty { return "is empty" }
    if !word.utf8.allSatisfy({ (33...126).contains($0) }) {
      return "contains a space or a character that is not printable ASCII"
    }
    if word.utf8.first == UInt8(ascii: "#") { return "would start a comment" }
    if word.contains("${") { return "would be expanded by iPXE" }
    if ["||", "&&", ";"].contains(word) { return "would end the command" }
    return nil
  }

  private static func words(for node: Node) -> [String] {
    let arguments = node.kernelArguments.map(\.value)
    let panic = arguments.contains { $0.hasPrefix("panic=") } ? [] : ["panic=30"]
    return node.defaultConsoles + panic + arguments
      + ["imagegen.fleet=\(node.fleet)", "imagegen.node=\(node.name.value)"]
  }
}
