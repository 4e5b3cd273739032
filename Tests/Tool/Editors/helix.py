"""What a user sees in Helix; Tests/Interop/real-editors runs it in a project with the fleet profiles/lab."""

import os
import pathlib
import select
import subprocess
import sys
import termios

MISTYPED = "[Service]\nExecStart=/bin/web\nRestrat=always\n"
FILES = {
    "helix/web.service": MISTYPED, "helix/mail.service.in": MISTYPED, "helix/web.service.d/limits.conf": MISTYPED,
    "helix/db.service.d/.#override.conf0123456789abcdef": MISTYPED,
    "profiles/lab/services/new.yaml": "service: new\ndescription: New\nrequries: [web]\n"}


def screen_shows(name, text):
    """Helix shows the findings under its cursor."""
    terminal, inner = os.openpty()
    termios.tcsetwinsize(terminal, (40, 200))
    with subprocess.Popen(["hx", f"{name}:3:1"], stdin=inner, stdout=inner, stderr=inner, start_new_session=True,
                          env=os.environ | {"TERM": "xterm-256color"}) as helix:
        screen = b""
        while text not in screen and select.select([terminal], [], [], 30)[0]:
            screen += os.read(terminal, 1 << 16)
        helix.kill()
    os.close(terminal)
    os.close(inner)
    return text in screen


for name, text in FILES.items():
    path = pathlib.Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    if not screen_shows(name, b"help:"):
        sys.exit(f"no finding in {name}")
