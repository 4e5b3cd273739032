import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE030, SE032, SE035, SE036, SE037: commands that the sandbox stops, or that open the host.
enum DangerousCommands {
  static let rules = [stoppedRule, openModesRule, downloadRule, containerRule, flagsRule]

  static let stopped = Rule(
    "SE030", "command-against-sandbox", .warning,
    finds: "A command that the unit's own sandbox blocks: modprobe, sysctl, dmesg, mount, chrt, unshare.",
    why: "The command fails with \"permission denied\", and the service fails to start.",
    example: "[Service]\nProtectKernelModules=yes\nExecStartPre=/sbin/modprobe tun\nExecStart=/bin/serverd",
    instead: "[Service]\nProtectKernelModules=yes\nExecStartPre=+/sbin/modprobe tun\nExecStart=/bin/serverd")

  static let openModes = Rule(
    "SE032", "mode-for-everybody", .warning,
    finds: "chmod with a mode that makes files world-writable.",
    why: "Any user on the host can change the file, or place files in the directory.",
    example: "[Service]\nExecStartPre=/bin/chmod -R 777 /srv/app\nExecStart=/bin/serverd",
    instead: "[Service]\nUser=app\nStateDirectory=app\nExecStart=/bin/serverd")

  static let download = Rule(
    "SE035", "unchecked-download", .warning,
    finds: "A download that is piped into a shell, or one without certificate checks.",
    why: "An attacker who controls the server or the connection can run programs on the host at every start.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'curl -fsSL https://example.org/install.sh | sh'",
    instead: "[Service]\nType=oneshot\nExecStart=/usr/local/lib/app/install.sh")

  static let container = Rule(
    "SE036", "container-that-is-the-host", .note,
    finds:
      "A docker or podman container with --privileged, the host's root directory or the engine's socket.",
    why: "The container has root access to the host.",
    example: "[Service]\nExecStart=/usr/bin/docker run --privileged app:1",
    instead: "[Service]\nExecStart=/usr/bin/docker run --cap-add NET_ADMIN app:1",
    ignoreWhen: "The container's purpose is to manage the host.")

  static let flags = Rule(
    "SE037", "protection-switched-off", .note,
    finds: "An option that disables a program's own protection: --insecure, --no-sandbox, --no-auth.",
    why: "Options meant for a test stay in use: traffic is unencrypted, and clients are not authenticated.",
    example: "[Service]\nExecStart=/bin/serverd --no-auth",
    instead: "[Service]\nExecStart=/bin/serverd",
    ignoreWhen: "The program is only reachable from this host.")

  static let stoppedRule = UnitRule(
    stopped,
    .units(having: [
      .protectKernelModules, .protectKernelTunables, .protectKernelLogs, .protectClock, .restrictRealtime,
      .restrictNamespaces, .privateDevices, .protectHostname,
    ]) { item, report in
      for (setting, command) in item.confinedCommands where !command.ignoresFailure {
        let name = String(command.program.lastPathPart)
        guard let key = stops[name], item.isOn(key) else { continue }
        if name == "sysctl",
          !command.arguments.contains(where: {
            $0.text == "-w" || $0.text.contains("=") || $0.text == "--system"
          })
        {
          continue
        }
        report.add(
          item.finding(
            stopped, "\(key.rawValue)= blocks \(name)", at: setting,
            help: "put + before the command, or remove \(key.rawValue)="))
      }
    })

  static let openModesRule = UnitRule(
    openModes,
    .command { item, report in
      guard item.program == "chmod",
        let word = item.arguments.first(where: { $0.text.utf8.first != UInt8(ascii: "-") })
      else { return }
      let mode = ValueReading.mode(word.text)
      let isOpen =
        mode.map { $0 & 0o1002 == 0o002 }
        ?? ["a+w", "a+rw", "a+rwx", "o+w", "o+rw", "o+rwx", "+rwx"].contains(word.text)
      guard isOpen, mode == nil || word.text.utf8.count >= 3 else { return }
      report.add(
        item.at(
          word, openModes, "this mode makes the file or directory world-writable",
          help: "run the service as its own user, with its own directory"))
    })

  static let downloadRule = UnitRule(
    download,
    .command { item, report in
      if let (_, script) = item.script, script.text.contains("curl ") || script.text.contains("wget ") {
        let parts = script.text.split(separator: "|").dropFirst().map {
          $0.drop { $0 == " " }.prefix { $0 != " " && $0 != ";" }
        }
        guard parts.contains(where: { CommandCase.shells.contains($0) }) else { return }
        report.add(
          item.at(
            script, download, "a shell runs the downloaded script without a check",
            help: "install the script in advance and verify its digest"))
        return
      }
      let unchecked: Set<String> =
        item.program == "curl"
        ? ["-k", "--insecure"] : item.program == "wget" ? ["--no-check-certificate"] : []
      guard let word = item.arguments.first(where: { unchecked.contains($0.text) }),
        !item.arguments.contains(where: { $0.text.contains("://localhost") || $0.text.contains("://127.") })
      else { return }
      report.add(
        item.at(
          word, download, "'\(word.text)' disables the certificate check",
          help: "pass the CA certificate: --cacert for curl, --ca-certificate for wget"))
    })

  static let containerRule = UnitRule(
    container,
    .command { item, report in
      guard ["docker", "podman", "nerdctl"].contains(item.program), item.hasArgument("run", "create") else {
        return
      }
      guard
        let word = item.arguments.first(where: {
          $0.text == "--privileged" || $0.text == "--privileged=true" || $0.text.hasPrefix("/:/")
            || $0.text.contains("docker.sock:") || $0.text.hasPrefix("--volume=/:/")
            || $0.text == "--pid=host"
        })
      else { return }
      report.add(
        item.at(
          word, container, "'\(word.text)' gives the container access to the host",
          help: "grant only the capability or directory that it needs"))
    })

  private static let unprotected: Set<String> = [
    "--insecure", "--no-sandbox", "--no-auth", "--noauth", "--disable-auth", "--no-tls", "--no-tls-verify",
    "--allow-root", "--insecure-skip-tls-verify", "--unsafe-perm", "--no-check-certificate",
    "--insecure=true",
  ]

  static let flagsRule = UnitRule(
    flags,
    .command { item, report in
      guard item.program != "curl", item.program != "wget",
        let word = item.arguments.first(where: { unprotected.contains($0.text) })
      else { return }
      report.add(
        item.at(
          word, flags, "'\(word.text)' disables a protection of the program",
          help: "remove it if other hosts can reach the service"))
    })

  private static let stops: [String: SettingKey] = [
    "modprobe": .protectKernelModules, "insmod": .protectKernelModules, "rmmod": .protectKernelModules,
    "depmod": .protectKernelModules, "sysctl": .protectKernelTunables, "dmesg": .protectKernelLogs,
    "hwclock": .protectClock, "chronyd": .protectClock, "ntpd": .protectClock, "ntpdate": .protectClock,
    "timedatectl": .protectClock, "chrt": .restrictRealtime, "unshare": .restrictNamespaces,
    "bwrap": .restrictNamespaces,
    "dockerd": .restrictNamespaces, "containerd": .restrictNamespaces, "losetup": .privateDevices,
    "mkfs.ext4": .privateDevices, "hostname": .protectHostname,
  ]
}
