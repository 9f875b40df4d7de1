// Times reads with the drivers of Node.js. drivers.py describes the arguments and the output.
const assert = require('node:assert/strict')

const [name, reads] = process.argv.slice(2)
const ssl = { rejectUnauthorized: false }

function withNodePostgres(source) {
  return { source, read: async (key) => (await source.query(`SELECT name FROM ${name} WHERE id = $1`, [key])).rows }
}

const cases = {
  async node_postgres() {
    const { Client } = require('pg')
    const client = new Client({ ssl })
    await client.connect()
    return withNodePostgres(client)
  },
  node_postgres_pool() {
    const { Pool } = require('pg')
    return withNodePostgres(new Pool({ ssl }))
  },
  postgres_js() {
    const sql = require('postgres')({ ssl }) // always a pool
    return { source: sql, read: (key) => sql`SELECT name FROM ${sql(name)} WHERE id = ${key}` }
  },
  drizzle() {
    const { eq } = require('drizzle-orm')
    const { integer, pgTable, text } = require('drizzle-orm/pg-core')
    const source = require('postgres')({ ssl })
    const db = require('drizzle-orm/postgres-js').drizzle(source)
    const table = pgTable(name, { id: integer(), name: text() })
    return { source, read: (key) => db.select({ name: table.name }).from(table).where(eq(table.id, key)) }
  },
}

async function main() {
  const { source, read } = await cases[name]()
  for (let key = 1; key <= Number(reads); key++) {
    const began = performance.now()
    const [row] = await read(key)
    const elapsed = performance.now() - began
    assert.equal(row.name, `item ${key}`)
    console.log(elapsed)
  }
  await source.end()
}

main()
