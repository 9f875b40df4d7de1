"""Stores in short. Unless a test says otherwise, segment n is written from second 100 n on."""
import re

from fluxpg.backup.inventory import Backup, Inventory, Life
from fluxpg.common.wal import SEGMENT_SIZE, Fork, Segment, format_history


def segments(text):
    """ "1:2-4 2:5" is the segments 2 to 4 of timeline 1, and segment 5 of timeline 2."""
    return tuple(Segment(int(timeline), number) for timeline, first, last in re.findall(r"(\d+):(\d+)-?(\d*)", text)
                 for number in range(int(first), int(last or first) + 1))


def forks(text):
    """ "1>2@5.5": timeline 2 leaves timeline 1 in the middle of segment 5."""
    return {int(child): Fork(int(parent), int(float(at) * SEGMENT_SIZE)) for parent, child, at in re.findall(r"(\d+)>(\d+)@(\S+)", text)}


def backup(text):
    """ "1:2-3" is a backup during these segments."""
    first, last = segments(text)[0], segments(text)[-1]
    return Backup(text, "full", first.number * 100 + 1, last.number * 100 + 10, first.timeline, first.number * SEGMENT_SIZE + 40,
                  last.number * SEGMENT_SIZE + 400)


def store(backups, wal, history="", refused="", lives=None):
    numbers = {segment.timeline: [n for timeline, n in segments(wal) if timeline == segment.timeline] for segment in segments(wal)}
    lives = {**{timeline: (min(own) * 100 + 50, max(own) * 100 + 90) for timeline, own in numbers.items()}, **(lives or {})}
    return Inventory(tuple(map(backup, backups.split())), frozenset(segments(wal)), frozenset(segments(refused)), forks(history),
                     {timeline: Life(*life) for timeline, life in lives.items()},
                     {timeline: format_history(timeline, forks(history)) for timeline in forks(history)})
