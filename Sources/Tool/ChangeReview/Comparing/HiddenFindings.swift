internal import DiagnosticRendering
internal import Diagnostics
internal import Host
internal import Profiles

/// Findings that the head would have without the settings, baseline entries and comments that the change brings.
enum HiddenFindings {
  static func find(in trees: TreePair, base: TreeLint, head: TreeLint) -> [Finding] {
    let former = trees.base.settings
    var overlay = withoutComments(trees.head).merging(withoutSettings(trees.head)) { $1 }
    for path in former { overlay.merge(settings(at: path, in: trees)) { $1 } }
    let formerly = TreeLint(trees.head, settings: former.map(trees.next), overlay: overlay)
    var hidden = formerly.findings.without(head.findings)
    // What the base hid already is no news, also where a setting has to follow a renamed file.
    for keepsSettings in [true, false] where !hidden.isEmpty {
      let overlay = withoutComments(trees.base).merging(keepsSettings ? [:] : withoutSettings(trees.base)) {
        $1
      }
      hidden = hidden.without(
        TreeLint(trees.base, overlay: overlay).findings.without(base.findings), file: trees.next)
    }
    // Mistakes in the former settings themselves are mended, not hidden.
    return hidden.filter { finding in
      finding.place.map { $0.file.fileName != LintConfiguration.fileName } ?? true
    }
  }

  /// A file of the base's settings and its baseline, at their places in the head.
  private static func settings(at path: String, in trees: TreePair) -> TreeLint.Overlay {
    guard let text = trees.base.text(of: path) else { return [:] }
    var overlay = [trees.next(path): text]
    if let name = LintConfiguration.parse(text, source: SourceID(index: 0)).value?.baseline {
      overlay[trees.next(path).directory.child(name)] = trees.base.text(
        of: path.directory.child(name), limit: Baseline.maximumBytes)
    }
    return overlay
  }

  private static func withoutSettings(_ tree: Snapshot) -> TreeLint.Overlay {
    Dictionary(tree.settings.map { ($0, Array("lint: {}\n".utf8)) }) { first, _ in first }
  }

  /// Comments for imagegen become ordinary ones of the same length, so that nothing moves.
  private static func withoutComments(_ tree: Snapshot) -> TreeLint.Overlay {
    let marker = Array("imagegen:".utf8)
    var overlay: TreeLint.Overlay = [:]
    for path in tree.files {
      guard var text = tree.text(of: path) else { continue }
      let found = text.offsets(of: marker).filter { start in
        text[..<start].last { $0 != 0x20 && $0 != 0x09 }.map("#;".utf8.contains) ?? false
      }
      for start in found { text[start] = UInt8(ascii: "I") }
      if !found.isEmpty { overlay[path] = text }
    }
    return overlay
  }
}

extension [UInt8] {
  fileprivate func offsets(of word: [UInt8]) -> [Int] {
    var (found, start) = ([Int](), 0)
    let (first, end) = (word[0], count - word.count)
    while start <= end {
      if self[start] == first, self[start...].starts(with: word) { found.append(start) }
      start += 1
    }
    return found
  }
}
