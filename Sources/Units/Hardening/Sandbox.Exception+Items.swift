internal import Diagnostics
public import FleetModel

extension Sandbox.Exception {
  /// The items of all its values.
  var items: [Sourced<ListItem>] {
    values.flatMap { value in
      ListItem.items(in: value.value, of: directive.value).map { Sourced($0, value.origin) }
    }
  }

  /// The items of all its values as text. Each item of a line that begins with `~` has that prefix.
  public var itemTexts: [String] { items.map(\.value.description) }

  /// Removes one of `itemTexts`, and each value that has no other item.
  public mutating func removeItem(_ text: String) {
    let name = directive.value
    values = values.compactMap { value in
      let remaining = ListItem.items(in: value.value, of: name).filter { $0.description != text }
      return remaining.isEmpty ? nil : Sourced(ListItem.line(of: remaining), value.origin)
    }
  }
}
