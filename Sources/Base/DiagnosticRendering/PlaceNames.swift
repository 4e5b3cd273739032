public import Diagnostics

/// Files, lines and columns of spans, each text read once.
public final class PlaceNames {
  private var sources: SourceReader

  public init(_ sources: SourceMap) {
    self.sources = SourceReader(sources)
  }

  /// Line and column are 0 where the text cannot be read.
  public func text(of span: Span) -> (file: String, line: Int, column: Int) {
    guard let place = sources.place(of: span) else { return ("?", 0, 0) }
    return (place.file, place.range?.line ?? 0, place.range?.column ?? 0)
  }
}
