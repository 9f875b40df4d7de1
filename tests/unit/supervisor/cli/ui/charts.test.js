// The rules behind the timeline and the graph.
import assert from 'node:assert/strict';
import test from 'node:test';
import { clusterOf } from '../../../../../supervisor/cli/ui/page/cluster.js';
import { lanesOf } from '../../../../../supervisor/cli/ui/page/history.js';
import { CARD_HEIGHT, layout } from '../../../../../supervisor/cli/ui/page/layout.js';
import { sentence, shorten } from '../../../../../supervisor/cli/ui/page/text.js';
import { side } from './reports.js';

/** Each step is a kind, a node, the witnesses and the details, a second after the step before. */
function lanesAfter(...steps) {
  const events = [['health', null, 'abc', { health: 'healthy' }], ...steps]
    .map(([kind, node, by, details = {}], i) => ({ at_ms: 1000 * i, kind, node, seen_by: [...by], details }));
  return lanesOf(events, clusterOf(side('abc'))).map((lane) => lane.stretches.map(({ state }) => state).join());
}

test('a failover, and the old primary returns', () => {
  assert.deepEqual(lanesAfter(['dead', 'a', 'bc'], ['failover', 'b', 'bc', { from: 'a' }], ['alive', 'a', 'bc']).slice(1),
    ['primary,down,up', 'up,primary', 'up']);
});

test('the majority writes the history of a partition', () => {
  const lanes = lanesAfter(['dead', 'c', 'ab'], ['health', null, 'ab', { health: 'degraded' }], ['dead', 'a', 'c'], ['dead', 'b', 'c'],
    ['health', null, 'c', { health: 'majority_lost' }]);
  assert.deepEqual(lanes, ['healthy,degraded', 'primary', 'up', 'up,cut off']);
});

test('a lone survivor is believed', () => {
  const lanes = lanesAfter(['dead', 'a', 'c'], ['dead', 'b', 'c'], ['health', null, 'c', { health: 'majority_lost' }]);
  assert.deepEqual(lanes, ['healthy,no majority', 'primary,down', 'up,down', 'up']);
});

test('a primary steps down, and leads again', () => {
  assert.equal(lanesAfter(['replica', 'a', 'a'], ['health', null, 'abc', { health: 'healthy' }])[1], 'primary,up,primary');
});

test('a removal ends a lane, unless it was refuted', () => {
  const lane = (outcome) => lanesAfter(['dead', 'c', 'ab'], ['removal', 'c', 'ab', { outcome }])[3];
  assert.deepEqual([lane('done'), lane('refuted')], ['up,down,', 'up,down']);
});

test('no card overlaps another or leaves the picture', () => {
  for (const width of [274, 334, 520, 900]) {
    for (let size = 1; size <= 12; ++size) {
      for (let cut = 0; cut < size; ++cut) {
        const names = [...'abcdefghijkl'.slice(0, size)];
        const { places, cardWidth, height } = layout([names.slice(0, cut), names.slice(cut)].filter((group) => group.length), width);
        assert.equal(places.size, size);
        for (const { x, y } of places.values()) {
          assert.ok(Math.min(x, width - x) >= cardWidth / 2 && Math.min(y, height - y) >= CARD_HEIGHT / 2);
          assert.equal([...places.values()].filter((at) => Math.abs(at.x - x) < cardWidth && Math.abs(at.y - y) < CARD_HEIGHT).length, 1);
        }
      }
    }
  }
});

test('names keep their spelling and both ends', () => {
  assert.deepEqual(['node-1 is dead', 'etcd is full', 'the disk'].map(sentence), ['node-1 is dead.', 'etcd is full.', 'The disk.']);
  assert.deepEqual(['node-203-100-113-201', 'db1.frankfurt.example.com'].map((name) => shorten(name, 15)),
    ['203-100-113-201', 'db1.fra…ple.com']);
});
