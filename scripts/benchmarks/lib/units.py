"""Writes many systemd units: services with dependencies, timers, sockets, targets and drop-ins, without a cycle."""

import pathlib
import random


def service(chance: random.Random, index: int, count: int) -> str:
    """The text of a service that depends on a few with lower numbers."""
    lines = ["[Unit]", f"Description=Service number {index}", "Documentation=man:true(1)"]
    earlier = [chance.randrange(index) for _ in range(chance.randrange(4))] if index else []
    for other in sorted(set(earlier)):
        kind = chance.choice(["Requires", "Wants", "After", "After", "BindsTo", "PartOf"])
        lines.append(f"After=app-{other}.service")
        if kind != "After":
            lines.append(f"{kind}=app-{other}.service")
    if chance.random() < 0.3:
        lines += ["Wants=network-online.target", "After=network-online.target"]
    if chance.random() < 0.2:
        lines.append(f"RequiresMountsFor=/srv/data/{index}")
    lines += ["", "[Service]", "Type=" + chance.choice(["simple", "notify", "exec"])]
    lines.append(f"ExecStart=/bin/true --listen 0.0.0.0:{1024 + index % 60000} --name app-{index} \\")
    lines.append(f"  --data /srv/data/{index} --peers app-0,app-1")
    lines += [f"Environment=NAME=app-{index} LEVEL=info", "Restart=always", "RestartSec=5s", "TimeoutStartSec=90"]
    lines += ["DynamicUser=yes", f"StateDirectory=app-{index}", "ProtectSystem=strict", "ProtectHome=yes"]
    lines += ["PrivateTmp=yes", "NoNewPrivileges=yes", "SystemCallFilter=@system-service", "LimitNOFILE=65536"]
    lines += ["SystemCallArchitectures=native", f"ReadWritePaths=-/srv/data/{index}"]
    lines += ["", "[Install]", f"WantedBy=group-{index % max(count // 100, 1)}.target", ""]
    return "\n".join(lines)


def make_units(folder: pathlib.Path, count: int) -> None:
    """Writes `count` units, drop-ins and links not counted."""
    folder.mkdir(parents=True)
    chance = random.Random(count)
    targets = max(count // 100, 1)
    for index in range(targets):
        text = f"[Unit]\nDescription=Group {index}\n[Install]\nWantedBy=multi-user.target\n"
        (folder / f"group-{index}.target").write_text(text)
        wants = folder / "multi-user.target.wants"
        wants.mkdir(exist_ok=True)
        (wants / f"group-{index}.target").symlink_to(f"../group-{index}.target")
    left = count - targets
    extra = left // 10
    for index in range(left - extra):
        (folder / f"app-{index}.service").write_text(service(chance, index, count))
        wants = folder / f"group-{index % targets}.target.wants"
        wants.mkdir(exist_ok=True)
        (wants / f"app-{index}.service").symlink_to(f"../app-{index}.service")
        if index % 10 == 0:
            changes = folder / f"app-{index}.service.d"
            changes.mkdir()
            (changes / "override.conf").write_text("[Service]\nRestartSec=10s\n")
    for index in range(extra):
        if index % 2:
            text = f"[Unit]\nDescription=Socket {index}\n[Socket]\nListenStream=/run/app-{index}.sock\n"
            (folder / f"app-{index}.socket").write_text(text + "[Install]\nWantedBy=sockets.target\n")
        else:
            text = f"[Unit]\nDescription=Timer {index}\n[Timer]\nOnCalendar=*-*-* 03:00:00\nPersistent=yes\n"
            (folder / f"app-{index}.timer").write_text(text + "[Install]\nWantedBy=timers.target\n")


def units_below(folders: list[pathlib.Path]) -> list[str]:
    """Unit files to give to verify: templates need an instance, and the manager's own cannot be asked for."""
    types = ("service", "socket", "target", "timer", "path", "mount", "automount", "swap", "slice")
    found: dict[str, pathlib.Path] = {}
    for folder in folders:
        for path in sorted(folder.iterdir()) if folder.is_dir() else []:
            if path.suffix[1:] in types and "@." not in path.name and path.is_file():
                found.setdefault(path.name, path)
    return [str(path) for path in found.values()]
