/// The version of this program, as manifests, boot roots and reports name it.
public enum ToolVersion {
  public static let number = "0.7.0"
  /// With the program's name.
  public static let name = "imagegen " + number
}
