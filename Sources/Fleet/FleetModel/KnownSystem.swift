/// What imagegen knows of an operating system. A target without a row works too, with fewer facts.
public struct KnownSystem: Hashable, Sendable {
  /// Where a system that uses apt gets its packages.
  public struct Apt: Hashable, Sendable {
    /// The code name: `bookworm`.
    public let suite: String
    /// What an installed node needs to boot, to set up its disks and network, and to take releases. In order of name.
    public let basePackages: [String]
    /// Its kernels.
    public let kernels: Kernels
    /// The version of its python3.
    public let python: String
    /// The major version of its nodejs.
    public let nodejs: String
  }

  /// The packages that bring a distribution's kernel.
  public enum Kernels: Hashable, Sendable {
    case debian, ubuntu

    /// - Parameter isVirtual: Whether the small flavour for virtual machines will do.
    public func package(for architecture: Architecture, isVirtual: Bool) -> String {
      switch self {
      case .debian: "linux-image-\(isVirtual ? "cloud-" : "")\(architecture == .x86_64 ? "amd64" : "arm64")"
      case .ubuntu: isVirtual ? "linux-image-virtual" : "linux-image-generic"
      }
    }
  }

  /// `ID` in os-release(5).
  public let id: String
  /// `VERSION_ID` in os-release(5); `nil` for NixOS, where the flake's inputs choose the release.
  public let version: String?
  /// `Debian 12`.
  public let title: String
  /// The version of systemd that it ships; for NixOS, what is assumed where nixpkgs follows no release.
  public let systemdVersion: Int
  /// `nil` for NixOS.
  public let apt: Apt?
  /// Whether an armed node can install it by itself.
  public let installsItself: Bool

  /// Every row.
  public static let all = [debian12, debian13, ubuntu2204, ubuntu2404, ubuntu2604, nixos]

  public static let debian12 = debian(
    "12", "bookworm", systemd: 252, python: "3.11", nodejs: "18", adding: [])
  public static let debian13 = debian(
    "13", "trixie", systemd: 257, python: "3.13", nodejs: "20", adding: ["login", "systemd-cryptsetup"])
  public static let ubuntu2204 = ubuntu(
    "22.04", "jammy", systemd: 249, python: "3.10", nodejs: "12", adding: [])
  public static let ubuntu2404 = ubuntu(
    "24.04", "noble", systemd: 255, python: "3.12", nodejs: "18", adding: ["systemd-resolved"])
  public static let ubuntu2604 = ubuntu(
    "26.04", "resolute", systemd: 259, python: "3.14", nodejs: "22",
    adding: ["systemd-cryptsetup", "systemd-resolved"])
  public static let nixos = KnownSystem(
    id: "nixos", version: nil, title: "NixOS", systemdVersion: 258, apt: nil, installsItself: false)

  /// The code names of the releases of Debian and Ubuntu for which repositories are likely to be written.
  public static let codeNames: Set<String> = Set(all.compactMap(\.apt?.suite)).union([
    "stretch", "buster", "bullseye", "forky", "xenial", "bionic", "focal",
  ])

  /// The row of a target's system.
  public static func of(_ system: Target.System) -> KnownSystem? {
    switch system {
    case .nixos: nixos
    case .distribution(let id, let version): all.first { $0.id == id && $0.version == version }
    }
  }

  private static let commonPackages = [
    "btrfs-progs", "ca-certificates", "cryptsetup-initramfs", "curl", "dbus", "dosfstools", "e2fsprogs",
    "efibootmgr", "gdisk", "grub-efi-amd64-signed", "grub-pc-bin", "grub2-common", "initramfs-tools",
    "iproute2", "kmod", "less", "libpam-systemd", "lvm2", "mdadm", "nftables", "openssh-server", "procps",
    "shim-signed", "sudo", "systemd-sysv", "systemd-timesyncd", "udev", "xfsprogs", "zstd",
  ]

  private static func debian(
    _ version: String, _ suite: String, systemd: Int, python: String, nodejs: String, adding: [String]
  )
    -> KnownSystem
  {
    KnownSystem(
      id: "debian", version: version, title: "Debian \(version)", systemdVersion: systemd,
      apt: Apt(
        suite: suite, basePackages: (commonPackages + ["systemd-resolved"] + adding).sorted(),
        kernels: .debian, python: python, nodejs: nodejs),
      installsItself: true)
  }

  private static func ubuntu(
    _ version: String, _ suite: String, systemd: Int, python: String, nodejs: String, adding: [String]
  )
    -> KnownSystem
  {
    KnownSystem(
      id: "ubuntu", version: version, title: "Ubuntu \(version)", systemdVersion: systemd,
      apt: Apt(
        suite: suite, basePackages: (commonPackages + adding).sorted(),
        kernels: .ubuntu, python: python, nodejs: nodejs),
      installsItself: false)
  }
}

extension Target {
  /// Whether it is any version of a distribution that uses apt.
  public var hasApt: Bool {
    guard case .distribution(let id, _) = system.value else { return false }
    return KnownSystem.all.contains { $0.id == id && $0.apt != nil }
  }

  /// Whether imagegen can put this system on a node's disk.
  public var isInstallable: Bool { known?.installsItself == true && architecture.value == .x86_64 }

  /// The oldest systemd that a profile may name.
  public static let oldestSystemdVersion = 240

  /// The row of its system; `nil` where the table has none.
  public var known: KnownSystem? { KnownSystem.of(system.value) }

  /// The version that the node is sure to have. Of a system without a row, only the profile can say it.
  public var leastSystemdVersion: Int {
    if let known { return isNixOS ? systemdVersion.value : min(systemdVersion.value, known.systemdVersion) }
    return systemdVersion.span == nil ? Self.oldestSystemdVersion : systemdVersion.value
  }
}
