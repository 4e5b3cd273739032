/// Keeps a large field behind one reference, and copies it when a holder that shares it changes it.
///
/// The compiler repeats the code that copies and frees a struct in every type that holds it inline. See
/// docs/decisions.md for where this pays.
@propertyWrapper
public struct Indirect<Value> {
  @usableFromInline final class Box {
    // It is reached only through its holder, whose accesses are exclusive already.
    @safe @exclusivity(unchecked) @usableFromInline var value: Value

    @inlinable init(_ value: Value) { self.value = value }
  }

  @usableFromInline var box: Box

  @inlinable public init(wrappedValue: Value) { box = Box(wrappedValue) }

  @inlinable public var wrappedValue: Value {
    get { box.value }
    set { box = Box(newValue) }
    // With a setter alone, appending to an array in the value would copy that array each time.
    _modify {
      if !isKnownUniquelyReferenced(&box) { box = Box(box.value) }
      yield &box.value
    }
  }
}

// A box is changed only while it has one holder.
extension Indirect: @unchecked Sendable where Value: Sendable {}

extension Indirect: Equatable where Value: Equatable {
  public static func == (left: Self, right: Self) -> Bool { left.wrappedValue == right.wrappedValue }
}

extension Indirect: Hashable where Value: Hashable {
  public func hash(into hasher: inout Hasher) { hasher.combine(wrappedValue) }
}
