internal import Host

// A package is recognised by one of its files, so a tool that dpkg did not install counts too.
extension Requirement {
  public static let age: Self = .init(package: "age", program: "age")
  public static let bindfs: Self = .init(package: "bindfs", program: "bindfs")
  public static let bsdtar: Self = .init(package: "libarchive-tools", program: "bsdtar")
  public static let chromium: Self = .init(package: "chromium", program: "chromium")
  public static let cpio: Self = .init(package: "cpio", program: "cpio")
  public static let curl: Self = .init(package: "curl", program: "curl")
  public static let dejaVuFonts: Self = .init(
    package: "fonts-dejavu-core", file: "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf")
  public static let dnsmasq: Self = .init(package: "dnsmasq-base", program: "dnsmasq")
  public static let dosfstools: Self = .init(package: "dosfstools", program: "mkfs.fat")
  public static let dropbear: Self = .init(package: "dropbear-bin", file: "/usr/sbin/dropbear")
  public static let efiStub: Self = .init(
    package: "systemd-boot-efi", file: "/usr/lib/systemd/boot/efi/linuxx64.efi.stub")
  public static let faketime: Self = .init(package: "faketime", program: "faketime")
  public static let gdisk: Self = .init(package: "gdisk", program: "sgdisk")
  public static let git: Self = .init(package: "git", program: "git")
  public static let graphviz: Self = .init(package: "graphviz", program: "dot")
  public static let groff: Self = .init(package: "groff-base", program: "groff")
  public static let grub: Self = .init(package: "grub-common", program: "grub-script-check")
  public static let iproute: Self = .init(package: "iproute2", program: "ip")
  public static let ipxe: Self = .init(package: "ipxe", file: "/usr/lib/ipxe/undionly.kpxe")
  public static let kmod: Self = .init(package: "kmod", file: "/sbin/depmod")
  public static let nftables: Self = .init(package: "nftables", program: "nft")
  public static let nginx: Self = .init(package: "nginx-light", program: "nginx")
  public static let nix: Self = .init(package: "nix-bin", program: "nix-instantiate")
  public static let openSSH: Self = .init(package: "openssh-client", program: "ssh-keygen")
  public static let openSSL: Self = .init(package: "openssl", program: "openssl")
  public static let ovmf: Self = .init(package: "ovmf", file: "/usr/share/OVMF/OVMF_CODE_4M.fd")
  public static let patch: Self = .init(package: "patch", program: "patch")
  public static let preCommit: Self = .init(package: "pre-commit", program: "pre-commit")
  public static let python: Self = .init(package: "python3", file: "/usr/bin/python3")
  public static let pythonJSONSchema: Self = .init(package: "python3-jsonschema", pythonModule: "jsonschema")
  public static let pythonJUnitParser: Self = .init(
    package: "python3-junitparser", pythonModule: "junitparser")
  public static let pythonYAML: Self = .init(package: "python3-yaml", pythonModule: "yaml")
  public static let qemu: Self = .init(package: "qemu-system-x86", program: "qemu-system-x86_64")
  public static let qemuUtilities: Self = .init(package: "qemu-utils", program: "qemu-img")
  public static let rsync: Self = .init(package: "rsync", program: "rsync")
  public static let sbsigntool: Self = .init(package: "sbsigntool", program: "sbsign")
  public static let shellcheck: Self = .init(package: "shellcheck", program: "shellcheck")
  public static let signedGRUB: Self = .init(
    package: "grub-efi-amd64-signed", file: "/usr/lib/grub/x86_64-efi-signed/grubnetx64.efi.signed")
  public static let signedShim: Self = .init(package: "shim-signed", file: "/usr/lib/shim/shimx64.efi.signed")
  public static let squashfs: Self = .init(package: "squashfs-tools", program: "mksquashfs")
  public static let systemd: Self = .init(package: "systemd", program: "systemd-analyze")
  public static let xxd: Self = .init(package: "xxd", program: "xxd")
  public static let xz: Self = .init(package: "xz-utils", program: "xz")
  public static let zstd: Self = .init(package: "zstd", program: "zstd")

  /// The static BusyBox. Debian's package `busybox` has a dynamically linked one, which boot images cannot use.
  public static let busybox: Self = .init(
    package: "busybox-static", isInstalled: hasStaticProgram(named: "busybox"))

  /// The packages that `imagegen publish` needs for the built-in boot image and its loaders.
  public static let bootImage: Self = .init(allOf: [busybox, dropbear, ipxe])

  private init(package: String, program: String) {
    self.init(package: package, isInstalled: SystemProgram.find(program) != nil)
  }

  private init(package: String, file: String) {
    self.init(package: package, isInstalled: Self.fileExists(at: file))
  }

  /// Creates a requirement for a module of `/usr/bin/python3`, which need not be the first Python on `PATH`.
  private init(package: String, pythonModule: String) {
    self.init(package: package, file: "/usr/lib/python3/dist-packages/\(pythonModule)/__init__.py")
  }

  private static func hasStaticProgram(named name: String) -> Bool {
    guard let path = HostProgram.find(name), let libraries = try? HostLibraries.of(path) else { return false }
    return libraries.isEmpty
  }
}
