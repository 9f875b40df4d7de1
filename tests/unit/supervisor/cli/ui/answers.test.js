// What the page concludes from the reports of the nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { answersOf } from '../../../../../supervisor/cli/ui/page/answers.js';
import { clusterOf } from '../../../../../supervisor/cli/ui/page/cluster.js';
import { readsOf } from '../../../../../supervisor/cli/ui/page/nodes.js';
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
  'commits are not measured yet': [side('abc', { writable: undefined }), 'abc / Healthy / Probably / 1 / Nothing'],
  'dead primary': [[silent(report('a')), ...side('bc')], 'bc / Degraded / No / None / Wait for a primary'],
  'replaced primary': [[silent(report('a')), ...newPrimary], 'bc / Degraded / Yes / None / Bring it back'],
  'last answer of a dead primary': [[{ ...report('a'), age_ms: 1400 }, ...side('bc')], 'bc / Degraded / No / None / Wait for a primary'],
  '2|1': [[...side('a'), ...newPrimary], 'bc|a / Partition / Yes, on one side / None / Repair the network'],
  'cut-off primary that has not noticed': [[report('a'), ...side('bc')], 'bc|a / Partition / No / None / Repair the network'],
  'cut-off primary, while the others elect': [[report('a'), ...side('bc', { health: 'majority_lost' })],
    'bc|a / Partition / No / None / Repair the network'],
  'an election is no reason to recover': [side('bc', { health: 'majority_lost' }), 'bc / Majority lost / No / None / Look at etcd'],
  'after a removal': [side('ab', { all: 'ab', health: 'degraded', ...having('too-few-voters', 'only 2 of 3 wanted voters') }),
    'ab / Degraded / Yes / None / Add a node'],
  '1|1|1': [[...side('a'), ...side('b'), ...side('c')], 'a|b|c / Partition / No / None / Repair the network'],
  '3|2, and the page reaches one of the three': [[...side('de', five), side('abc', five)[1]],
    'abc|de / Partition / Yes, on one side / None / Repair the network'],
  'lost majority': [side('a'), 'a / Majority lost / No / None / Bring nodes back'],
  'minority that still commits': [side('ab', five), 'ab / Majority lost / Not for long / None / Bring nodes back'],
  'etcd without a leader': [side('abc', { health: 'majority_lost', writable: false }), 'abc / Majority lost / No / None / Look at etcd'],
  'two clusters': [[...side('ab'), ...side('c', { all: 'c', cluster_id: 'two' })], 'ab|c / Two clusters / Do not / None / Find your data'],
  'one disk': [side('abc', { commits: 'one_disk', health: 'degraded' }), 'abc / Degraded / Yes / None / Bring a standby back'],
  'commits wait': [side('abc', { commits: 'waiting', ...having('commits-wait', 'commits wait') }),
    'abc / Degraded / No / 1 / Check 1 problem'],
  'problem of one standby': [[report('a'), report('b', { health: 'degraded', ...having('etcd-full', 'x') })],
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
  const said = (figures, backups = 'any words', ...problems) => {
    const status = { backups, backup_figures: figures, ...having('backups-fail', ...problems) };
    const { tone, word, detail } = answersOf(clusterOf(side('abc', status))).backup;
    return `${tone} / ${word} / ${detail}`;
  };
  const fine = { newest: 1, age: 5 * 3600, at_risk: 30 };
  assert.equal(said(fine), 'good / 5 h / Losing all nodes now would lose the last 30 s of writes.');
  assert.equal(said({ ...fine, at_risk: undefined }, 'x', 'a gap'), 'warn / 5 h / A gap.');
  assert.match(said({ ...fine, silent: 600 }), /^warn . Over 5 h . That was its age 10 min ago/);
  assert.equal(said({ newest: 0 }), 'warn / None known / Any words.');
  assert.match(said(undefined, null), /^plain . No backup/);
});

test('a problem appears once, although each node counts its own seconds', () => {
  const dead = (node, seconds) => ({ code: 'voter-dead', node, severity: 'error', text: `${node} is dead for ${seconds} s` });
  const reports = [report('a', { conditions: [dead('n-1', 4), dead('n-2', 4)] }), report('b', { conditions: [dead('n-2', 5)] })];
  assert.deepEqual(notesOf(clusterOf(reports).sides[0]).map((note) => note.by.length), [1, 2]);
  const unnamed = [report('a', having('gossip-port-closed', 'that of c')), report('b', having('gossip-port-closed', 'that of d'))];
  assert.equal(notesOf(clusterOf(unnamed).sides[0]).length, 2);
});

test('a suggestion is shown once, and asks for nothing', () => {
  const cluster = clusterOf(side('abc', { suggestions: [{ code: 'local-reads', node: 'b', text: 'read there' }] }));
  assert.deepEqual(notesOf(cluster.sides[0]).map((note) => `${note.kind}: ${note.text}`), ['tip: read there']);
  assert.deepEqual(answersOf(cluster), answersOf(clusterOf(side('abc'))));
});

test('round trips count, also if all reads are local', () => {
  const shown = [[null, 0], [0.33, 1200], [1, 2], [1, 0]].map(([share, crossed]) =>
    readsOf({ row: { local_reads: { share: 1, round_trips: { share, primary_last_minute: crossed } } } }));
  assert.deepEqual(shown, ['', '1200 trips/min, 33 % local', '2 trips/min, 99 % local', '0 trips/min, 100 % local']);
  assert.equal(readsOf({ row: {} }), '', 'LOCAL_READS is off');
});
