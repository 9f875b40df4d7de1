// Makes the reports of nodes for tests. A list of names can be a string, with one letter for each.

/** What `name` says if it hears the nodes of `side`, among the voters `all`. Further options replace fields of its status. */
export function report(name, { all = 'abc', side = all, primary = all[0], ...status } = {}) {
  const spare = side.length - Math.floor(all.length / 2) - 1;
  const member = (other) => ({
    name: other, node_id: other, gossip: 'dead', gossip_for_seconds: 5, postgres: 'unknown', version: '0.6.0', note: '',
    etcd: { role: 'voter', leader: other === primary },
    ...(side.includes(other) && { gossip: 'alive', postgres: other === primary ? 'primary' : 'replica' }),
  });
  return {
    name, age_ms: 100, error: '',
    matrix: { links: [...side].flatMap((from) => [...side].map((to) => ({ from, to, state: 'ok', rtt_ms: 12 }))) },
    status: {
      app: 'shop', cluster_id: 'one', evictions: 'enforce', commits: 'replicated', members: [...all].map(member),
      health: spare < 0 ? 'majority_lost' : side.length < all.length ? 'degraded' : 'healthy', writable: side.includes(primary),
      conditions: [], doing: [], backups: null, ballot: null,
      voters: all.length, voters_live: side.length, failures_survivable: Math.max(0, spare), ...status,
    },
  };
}

export const having = (code, ...problems) => ({ conditions: problems.map((text) => ({ code, severity: 'error', text })) });

export const side = (names, options = {}) => [...names].map((name) => report(name, { side: names, ...options }));
