/// What the specifiers of unit files stand for (systemd.unit(5), "SPECIFIERS"), without the deprecated ones.
enum SpecifierMeanings {
  static let all: [(letter: Character, meaning: String)] = [
    ("a", "architecture"), ("A", "version of the system's image"), ("b", "boot ID"),
    ("B", "build ID of the system"), ("C", "cache directory, /var/cache"),
    ("d", "directory of the credentials"),
    ("D", "shared data directory, /usr/share"), ("E", "configuration directory, /etc"),
    ("f", "instance or prefix as an absolute path"), ("g", "group of the service manager"),
    ("G", "GID of the service manager"), ("h", "home of the service manager's user, not of User="),
    ("H", "host name"), ("i", "instance"), ("I", "instance, unescaped"), ("j", "last part of the prefix"),
    ("J", "last part of the prefix, unescaped"), ("l", "host name without its domain"),
    ("L", "log directory, /var/log"), ("m", "machine ID"), ("M", "ID of the system's image"),
    ("n", "unit name"), ("N", "unit name without its type"), ("o", "ID of the system"),
    ("p", "prefix: the unit name before @"), ("P", "prefix, unescaped"), ("q", "pretty host name"),
    ("s", "shell of the service manager's user"), ("S", "state directory, /var/lib"),
    ("t", "runtime directory, /run"), ("T", "temporary directory, /tmp"),
    ("u", "user of the service manager, not User="), ("U", "UID of the service manager"),
    ("v", "kernel release"), ("V", "directory for large temporary files, /var/tmp"),
    ("w", "version ID of the system"), ("W", "variant ID of the system"), ("y", "path of the unit file"),
    ("Y", "directory of the unit file"), ("%", "a percent sign"),
  ]
}
