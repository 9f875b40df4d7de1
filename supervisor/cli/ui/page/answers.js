// Answers the questions at the top of the page. It does no I/O.
/** @import { Answer, Cluster, Node, Side, Tone } from './types.js' */
import { notesOf, problemOf } from './problems.js';
import { count, named, namedAre, sentence, span } from './text.js';

const LONGEST_HEADLINE = 80;

/** @param {Tone} tone @param {string} word @param {string} detail @returns {Answer} */
const answer = (tone, word, detail = '') => ({ tone, word, detail });

/** @param {Side} side */
const needed = (side) => Math.floor(side.status.voters / 2) + 1;

/** @param {Side} side */
const voters = (side) => `${side.status.voters_live} of ${count(side.status.voters, 'voter')} live, ${needed(side)} needed.`;

/** @param {Side} side */
const problems = (side) => notesOf(side).filter((note) => note.kind === 'problem').map((note) => note.text);

/** @param {Cluster} cluster */
const cutOff = (cluster) => cluster.sides.slice(1).flatMap((side) => side.nodes);

/** @param {Cluster} cluster */
const badLinks = (cluster) => cluster.links.filter((link) => link.state === 'cut' || link.state === 'one-way');

/** @param {Cluster} cluster */
const hasTwoClusters = (cluster) => new Set(cluster.sides.flatMap((side) => side.status.cluster_id ?? [])).size > 1;

/** @param {Node[]} nodes */
const votersIn = (nodes) => nodes.filter((node) => node.row?.etcd.role === 'voter').length;

/** From here, a dead node looks like one behind a partition. @param {Cluster} cluster */
const majorityMayHide = (cluster) => votersIn(cluster.down) >= needed(cluster.sides[0]);

/** With a node, that code only says that the node has yet to clone. @param {Side} side */
const pausesForUpgrade = (side) => side.status.conditions.some(({ code, node }) => code === 'upgrading' && !node);

/** @param {Side} side */
export function writesOn(side) {
  const { status, primary } = side;
  if (status.voters === 0) return answer('warn', 'Not yet', 'The nodes have not formed a cluster.');
  if (!side.majority) {
    const confirmed = status.writable && side.nodes.length > 1 && side.nodes.some((node) => node.name === primary);
    return confirmed ? answer('bad', 'Not for long', 'The primary steps down without a majority.')
      : answer('bad', 'No', 'Writes need a majority of the voters.');
  }
  if (pausesForUpgrade(side) && !status.writable) return answer('warn', 'Paused', sentence(problemOf(side, 'upgrading') ?? ''));
  if (!primary && side.nodes.some((node) => node.vitals?.streams) && status.voters_live === status.voters && status.writable !== false) {
    return answer('warn', 'Probably', 'A standby streams, but no daemon speaks for the primary.');
  }
  if (!primary) return answer('bad', 'No', 'There is no primary.');
  if (status.writable === false) {
    const cause = problemOf(side, 'writes-refused', 'primary-sick', 'cannot-commit') ?? `${primary} cannot commit`;
    return answer('bad', 'No', sentence(cause.split('. ')[0]));
  }
  if (status.commits === 'waiting') return answer('bad', 'No', 'Commits wait for a standby.');
  if (side.nodes.find((node) => node.name === primary)?.state !== 'up') {
    return answer('warn', 'In doubt', `Some nodes do not hear the primary ${primary}.`);
  }
  if (status.writable === undefined) return answer('plain', 'Probably', `${primary} is the primary. It reports no measured commits.`);
  if (status.commits === 'one_disk') return answer('warn', 'Yes', `But commits are only on the disk of ${primary}.`);
  return answer('good', 'Yes', `${primary} is the primary.${status.commits === 'replicated' ? ' A standby confirms each commit.' : ''}`);
}

/** @param {Cluster} cluster */
function writes(cluster) {
  const [main, ...others] = cluster.sides;
  const here = writesOn(main);
  if (hasTwoClusters(cluster) && others.some((side) => side.majority)) return answer('bad', 'Do not', 'Two clusters have a majority each.');
  if (main.status.voters > 0 && !main.majority && majorityMayHide(cluster)) {
    return { ...here, detail: 'Not on the nodes that answer. If the silent ones still run, they may serve without them.' };
  }
  if (here.word === 'Yes' && others.some((side) => !side.majority)) return answer('warn', 'Yes, on one side', here.detail);
  return here;
}

/** @param {Side} side */
function failures(side) {
  const { status } = side;
  if (status.voters === 0) return answer('plain', 'Unknown', 'There are no voters yet.');
  if (!side.majority) return answer('bad', 'None', voters(side));
  if (status.commits === 'one_disk') return answer('bad', 'None', 'Only the primary has the newest commits.');
  if (status.failures_survivable < 1) return answer('warn', 'None', voters(side));
  // Voters keep etcd alive, but only a copy of the database can take over.
  const copies = side.nodes.filter((node) => node.role === 'standby' && node.vitals?.answers !== false).length;
  if (side.primary && copies < status.failures_survivable) {
    return answer('warn', String(copies || 'None'), `${voters(side)} But ${count(copies, 'standby')} could take over.`);
  }
  const risk = status.commits === 'asynchronous' ? ' A failover may lose the newest commits.' : '';
  return answer('good', String(status.failures_survivable), voters(side) + risk);
}

/** @param {Side} side */
function dump(side) {
  const dumps = side.views.map((view) => view.status.dumps).find(Boolean);
  if (!dumps) return answer('plain', 'No backup', 'No node reports one. Backups are off until you name a bucket.');
  const tone = problemOf(side, 'dumps-fail') ? 'warn' : 'plain';
  if (dumps.age === undefined) return answer(tone, 'No backup', 'There is no nightly dump yet, and no bucket.');
  return answer(tone, span(Math.max(dumps.age, 0)), 'It is a dump on the nodes, and does not survive the loss of all hosts.');
}

/** Standbys repeat what the primary reports. @param {Side} side */
function backup(side) {
  const status = side.views.find((view) => view.status.backups)?.status;
  if (!status) return dump(side);
  const { newest, age, silent, at_risk: atRisk } = status.backup_figures ?? {};
  const fails = problemOf(side, 'backups-fail');
  if (age === undefined) {
    return answer(newest && !fails ? 'plain' : 'warn', newest ? 'Set up' : 'None known', sentence(status.backups ?? ''));
  }
  if (silent) return answer('warn', `Over ${span(age)}`, `That was its age ${span(silent)} ago, when a primary last reported.`);
  const risk = atRisk === undefined ? fails ?? '' : `Losing all nodes now would lose the last ${span(atRisk)} of writes`;
  return answer(fails ? 'warn' : 'good', span(age), sentence(risk));
}

/** @param {Cluster} cluster */
function action(cluster) {
  const [main] = cluster.sides;
  const found = problems(main);
  if (hasTwoClusters(cluster)) return answer('bad', 'Find your data', 'Find out which cluster has it before you stop any node.');
  if (cluster.sides.length > 1) {
    return answer(main.majority ? 'warn' : 'bad', 'Repair the network', `Reconnect ${named(cutOff(cluster))}. Do not run \`recover\`.`);
  }
  if (main.status.voters === 0) return answer('warn', 'Wait', 'The nodes say below what they wait for.');
  if (!main.majority && votersIn(main.nodes) >= needed(main)) {
    return answer('bad', 'Look at etcd', 'Enough nodes run to elect its leader. If this lasts, check its log and its ports.');
  }
  if (!main.majority) {
    return answer('bad', 'Bring nodes back', `Start or reconnect ${named(cluster.down)}. If gone for good: \`fluxpgctl recover\`.`);
  }
  const full = cluster.nodes.filter((node) => node.vitals?.disk_full);
  if (full.length > 0) return answer('bad', 'Free disk space', `${namedAre(full)} full.`);
  if (pausesForUpgrade(main)) return answer('warn', 'Wait', 'Stop no node until the upgrade is done. Its step is shown below.');
  if (main.status.commits === 'one_disk') return answer('bad', 'Bring a standby back', 'Until then, no other node can take over.');
  if (!main.primary && writesOn(main).tone === 'bad') {
    return answer('warn', 'Wait for a primary', 'If there is none after half a minute, read `docker logs` on the nodes.');
  }
  if (cluster.down.length > 0) {
    const care = main.status.failures_survivable < 1 ? ' Stop no other node until then.' : '';
    return answer('warn', `Bring ${cluster.down.length === 1 ? 'it' : 'them'} back`, `Start or replace ${named(cluster.down)}.${care}`);
  }
  if (found.length === 1 && problemOf(main, 'too-few-voters') && votersIn(main.nodes) === main.nodes.length) {
    return answer('warn', 'Add a node', `${sentence(found[0])} A new node joins by itself.`);
  }
  if (found.length > 0) return answer('warn', `Check ${count(found.length, 'problem')}`, sentence(found[0].split('. ')[0]));
  const link = badLinks(cluster).at(0);
  if (link) return answer('warn', 'Check the network', `The link between ${link.a} and ${link.b} is broken.`);
  if (health(cluster).tone !== 'good') return answer('warn', 'Wait a moment', 'The nodes have not named a cause yet.');
  const warning = notesOf(main).find((note) => note.kind === 'warning');
  return warning ? answer('plain', 'Nothing urgent', 'Read the warnings below.') : answer('good', 'Nothing', 'No node reports a problem.');
}

/** @param {Cluster} cluster */
function health(cluster) {
  const [main] = cluster.sides;
  const tone = writesOn(main).tone === 'bad' ? 'bad' : 'warn';
  const word = !main.majority ? 'Majority lost' : 'Degraded';
  if (hasTwoClusters(cluster)) return answer('bad', 'Two clusters', `${namedAre(cutOff(cluster))} in another cluster`);
  if (cluster.sides.length > 1) {
    const shape = `The network is split ${cluster.sides.map((side) => side.nodes.length).join(' | ')}`;
    return answer(tone, 'Partition', `${shape}: ${main.majority ? `${namedAre(cutOff(cluster))} cut off` : 'no side has a majority'}`);
  }
  if (main.status.voters === 0) return answer('warn', 'Starting', 'The cluster is starting');
  if (cluster.down.length > 0) return answer(tone, word, `${namedAre(cluster.down)} down or out of reach`);
  const suspects = cluster.nodes.filter((node) => node.state === 'suspect');
  if (suspects.length > 0) return answer(tone, word, `${namedAre(suspects)} not answering`);
  if (tone === 'bad') return answer(tone, word, 'The nodes run, but writes do not work');
  if (main.views.some((view) => view.status.health !== 'healthy')) {
    const worst = sentence(problems(main).at(0) ?? '').split(/[.:;,](?: |$)/)[0];
    return answer(tone, word, worst.includes(' ') && worst.length <= LONGEST_HEADLINE ? worst : 'The nodes run, but report a problem');
  }
  const broken = badLinks(cluster).length;
  const all = cluster.nodes.length === 1 ? 'The only node works' : `All ${cluster.nodes.length} nodes work`;
  return answer('good', 'Healthy', broken > 0 ? `${all}, with ${count(broken, 'broken link')}` : all);
}

/** Old data never answers a question. @param {Cluster} cluster */
export function answersOf(cluster) {
  const main = cluster.sides.at(0);
  const last = main &&
    { health: health(cluster), writes: writes(cluster), failures: failures(main), backup: backup(main), action: action(cluster) };
  if (last && !cluster.old) return last;
  const age = span(cluster.ageMs / 1000);
  const unknown = (/** @type {Answer | undefined} */ was) => answer('plain', 'Unknown', was ? `${age} ago: ${was.word}.` : '');
  return {
    health: last ? answer('bad', 'Old data', `No news from any node for ${age}`) : answer('plain', 'No data', 'No node has answered yet'),
    writes: unknown(last?.writes),
    failures: unknown(last?.failures),
    backup: unknown(last?.backup),
    action: answer('warn', 'Check the connection', 'The cluster may be down, or only out of reach from here.'),
  };
}
