"""What tests/run does once everything is built: it chooses tests, runs them side by side, and remembers their results."""
