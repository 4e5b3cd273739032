"""Runs the same command lines with two builds of imagegen, and compares the results."""
