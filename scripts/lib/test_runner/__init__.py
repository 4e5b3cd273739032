"""scripts/test. `discovery` and `table` find the jobs, `selection` chooses some, `schedule` starts them and `execution` runs one."""
