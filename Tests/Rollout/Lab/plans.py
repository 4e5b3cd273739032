"""Patterns for the text of a plan."""

# Anything within the line of one node, which a plan continues below when it is long.
WITHIN = r"(?:.|\n {7})*"
