// What the page concludes from the reports of the nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { answersOf } from '../../../../../supervisor/cli/ui/page/answers.js';
import { clusterOf } from '../../../../../supervisor/cli/ui/page/cluster.js';
import { notesOf } from '../../../../../supervisor/cli/ui/page/problems.js';
import { having, report, side } from './reports.js';

const silent = (each) => ({ ...each, error: 'It refuses the connection.' });
const five = { all: 'abcde' };
const starting = { voters: 0, members: [], cluster_id: null, health: 'degraded' };
const newPrimary = side('bc', { primary: 'b' });

// The sides, the health, "can I write", the failures to survive, and what to do.
const CASES = {
  'healthy': [side('abc'), 'abc / Healthy / Yes / 1 / Nothing'],
  'one node': [side('a', { all: 'a' }), 'a / Healthy / Yes / None / Nothing'],
  'the page reaches one of three': [[report('c')], 'abc / Healthy / Yes / 1 / Nothing'],
  'older release': [side('abc', { writable: undefined, commits: undefined }), 'abc / Healthy / Probably / 1 / Nothing'],
  'dead primary': [[silent(report('a')), ...side('bc')], 'bc / Degraded / No / None / Wait for a primary'],
  'replaced primary': [[silent(report('a')), ...newPrimary], 'bc / Degraded / Yes / None / Bring it back'],
  'last answer of a dead primary': [[{ ...report('a'), age_ms: 1400 }, ...side('bc')], 'bc / Degraded / No / None / Wait for a primary'],
  '2|1': [[...side('a'), ...newPrimary], 'bc|a / Partition / Yes, on one side / None / Mend the network'],
  'cut-off primary that has not noticed': [[report('a'), ...side('bc')], 'bc|a / Partition / No / None / Mend the network'],
  'cut-off primary, while the others elect': [[report('a'), ...side('bc', { health: 'majority_lost' })],
    'bc|a / Partition / No / None / Mend the network'],
  'an election is no reason to recover': [side('bc', { health: 'majority_lost' }), 'bc / Majority lost / No / None / Look at etcd'],
  'after a removal': [side('ab', { all: 'ab', health: 'degraded', ...having('too-few-voters', 'only 2 of 3 wanted voters') }),
    'ab / Degraded / Yes / None / Add a node'],
  '1|1|1': [[...side('a'), ...side('b'), ...side('c')], 'a|b|c / Partition / No / None / Mend the network'],
  '3|2, and the page reaches one of the three': [[...side('de', five), side('abc', five)[1]],
    'abc|de / Partition / Yes, on one side / None / Mend the network'],
  'lost majority': [side('a'), 'a / Majority lost / No / None / Bring nodes back'],
  'minority that still commits': [side('ab', five), 'ab / Majority lost / Not for long / None / Bring nodes back'],
  'etcd without a leader': [side('abc', { health: 'majority_lost', writable: false }), 'abc / Majority lost / No / None / Look at etcd'],
  'two clusters': [[...side('ab'), ...side('c', { all: 'c', cluster_id: 'two' })], 'ab|c / Two clusters / Do not / None / Find your data'],
  'one disk': [side('abc', { commits: 'one_disk', health: 'degraded' }), 'abc / Degraded / Yes / None / Bring a standby back'],
  'commits wait': [side('abc', { commits: 'waiting', problems: ['commits wait'] }), 'abc / Degraded / No / 1 / Check 1 problem'],
  'problem of one standby': [[report('a'), report('b', { health: 'degraded', problems: ['x'] })],
    'abc / Degraded / Yes / 1 / Check 1 problem'],
  'first start': [side('abc', starting), 'abc / Starting / Not yet / Unknown / Wait'],
  'a starting node is no partition': [[...side('ab'), report('c', starting)], 'abc / Degraded / Yes / None / Wait a moment'],
  'all silent': [side('abc').map(silent), 'abc / Old data / Unknown / Unknown / Check the connection'],
  'no answer yet': [[], ' / No data / Unknown / Unknown / Check the connection'],
};

for (const [name, [reports, expected]] of Object.entries(CASES)) {
  test(name, () => {
    const cluster = clusterOf(reports);
    const { health, writes, failures, action } = answersOf(cluster);
    const sides = cluster.sides.map(({ nodes }) => nodes.map((node) => node.name).join('')).join('|');
    assert.equal([sides, health.word, writes.word, failures.word, action.word].join(' / '), expected);
  });
}

test('data grows old while fluxpgctl is silent', () => {
  assert.deepEqual(answersOf(clusterOf(side('abc'), 7000)).writes, { tone: 'plain', word: 'Unknown', detail: '7 s ago: Yes.' });
});

test('a minority does not speak for the silent nodes', () => {
  assert.match(answersOf(clusterOf(side('c'))).writes.detail, /they may serve/);
});

test('a cut-off primary is the old one once another is elected', () => {
  const roles = (others) => clusterOf([...side('a'), ...others]).nodes.map((node) => node.role).join();
  assert.deepEqual([roles(side('bc')), roles(newPrimary)], ['primary,standby,standby', 'replaced,primary,standby']);
});

test('one broken link is no partition', () => {
  const reports = side('abc');
  reports[1].matrix.links.find((link) => link.from === 'b' && link.to === 'c').state = 'cut';
  const cluster = clusterOf(reports);
  assert.deepEqual(cluster.links.map((link) => link.ms ?? link.state), [12, 12, 'one-way']);
  assert.equal(answersOf(cluster).action.word, 'Check the network');
});

test('the age of the backup', () => {
  const said = (backups, problems = []) => {
    const { tone, word } = answersOf(clusterOf(side('abc', { backups, ...having('backups-fail', ...problems) }))).backup;
    return `${tone} ${word}`;
  };
  const fine = 'the newest backup is 5 h old; losing all nodes now would lose the last 30 s of writes';
  assert.equal(said(fine), 'good 5 h');
  assert.equal(said(fine, ['backups: the last one failed']), 'warn 5 h');
  assert.equal(said(`as of 2026-01-01 10:00:00 UTC: ${fine}`), 'warn Over 5 h');
  assert.equal(said('there is no backup yet'), 'warn None known');
  assert.equal(said(null), 'plain No backup');
});

test('a problem appears once, although each node counts its own seconds', () => {
  const reports = [report('a', { problems: ['n-1 is dead for 4 s', 'n-2 is dead for 4 s'] }),
    report('b', { problems: ['n-1 is dead for 5 s'] })];
  assert.deepEqual(notesOf(clusterOf(reports).sides[0]).map((note) => note.by.length), [2, 1]);
});
