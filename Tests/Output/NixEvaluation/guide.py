"""guide.py PAGE DIRECTORY: saves the files that a page of the manual shows."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "Manual"))
import pages

for block in pages.read(sys.argv[1]).blocks:
    if block.file:
        path = Path(sys.argv[2], block.file)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(block.text)
        path.chmod(0o755 if block.is_program else 0o644)
