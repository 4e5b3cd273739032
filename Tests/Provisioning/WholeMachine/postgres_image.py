"""postgres_image.py ROOT ARCHIVE: makes an image of the PostgreSQL that is unpacked in ROOT. Like the published one, it starts as root."""

import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "Rollout/Lab"))
import oci

ENTRY = """#!/bin/sh -e
[ "$(id -u)" != 0 ] || { chown app /data && exec su -m app -c /entry; }
[ -e /data/base/PG_VERSION ] || "$PROGRAMS/initdb" --no-sync --no-locale --auth=trust /data/base
exec "$PROGRAMS/postgres" -D /data/base -c listen_addresses=0.0.0.0 -c unix_socket_directories= -c jit=off
"""
GUARDS = """#!/bin/sh -e
grep 'imagegen-container-' /proc/self/attr/current
grep 'NoNewPrivs:.1' /proc/self/status
sleep 600 &
cat /proc/$!/environ >/dev/null
kill $!
"""

root = Path(sys.argv[1]).resolve()
[home] = root.glob("usr/lib/postgresql/*")
programs = [home / name for name in ("bin/initdb", "bin/postgres", "bin/psql", "lib/plpgsql.so", "lib/dict_snowball.so")]
linked = subprocess.check_output(["ldd", *programs], text=True, env={"LD_LIBRARY_PATH": f"{root}/usr/lib/x86_64-linux-gnu"})
if "not found" in linked:
    sys.exit(linked)
libraries = map(Path, re.findall(r"(/\S+) \(0x", linked))
shared = root / "usr/share/postgresql" / home.name
data = [path for pattern in ("*", "timezonesets/*", "tsearch_data/*", "extension/plpgsql*") for path in shared.glob(pattern) if path.is_file()]
files = {str(path).removeprefix(str(root))[1:]: path.read_bytes() for path in sorted({*programs, *data, *libraries})}
directory = f"/{home.relative_to(root)}/bin"
variables = [f"PATH=/bin:{directory}", f"PROGRAMS={directory}", "PGHOST=127.0.0.1", "PGUSER=app", "PGDATABASE=postgres"]
oci.Image(files | {"entry": ENTRY, "guards": GUARDS}, Entrypoint=["/entry"], Env=variables, StopSignal="SIGINT").save(Path(sys.argv[2]))
