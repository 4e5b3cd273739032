"""The modules of scripts/parts: `table` and `record` say what to run, `schedule` when, and `execution` runs one part."""
