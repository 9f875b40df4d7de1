-- Chooses the servers of HAProxy's backends, and lets clients wait while there is none.
--
-- fluxpgd sends its route at each change, and once a second. Without it, the health checks of `is_primary` and `is_replica` decide.
-- Only the chosen server of a backend has a weight. A client whose server does not answer tries again, and so reaches the next choice.
-- If there is none yet, the backup server `wait` leads it back to the frontend.

local ROUTE_LASTS = 4 -- seconds, like all times here
local CLIENT_WAITS = 30
local POOL_WAITS = 3600 -- PgBouncer ends the waits of its clients itself
local CONNECTING = 1.5 -- longer than `timeout connect`: by then no client is being connected to a former primary
local WITHOUT_PRIMARY = 10 -- the sessions of a primary without successor end after this time
local STEP = 0.02
local PROBE_TAKES = 0.5
local CANCEL_REQUEST = 80877102
local ASKS_FOR_TLS, ASKS_FOR_GSS = string.pack(">I4I4", 8, 80877103), string.pack(">I4I4", 8, 80877104)
local TLS_HANDSHAKE = 0x16 -- its first byte
local SHORTEST_CANCEL, LONGEST_CANCEL = 16, 268 -- bytes. With protocol 3.2, the key has up to 256
local LOGIN = string.pack(">I4I4", 27, 3 << 16) .. "user\0fluxpg_probe\0\0"
local NEEDS_TLS = "an untrusted client must use TLS: connect with sslmode=require, or add the client's network to TRUSTED_NETWORKS"
local ROLES = { -- by backend
  primary = "primary", primary_for_untrusted = "primary", pooled = "primary", logins = "primary", direct = "primary",
  replica = "reader", replica_for_untrusted = "reader", pool = "reader",
}

local servers = {} -- by backend and name
local names = {} -- of the nodes' servers, `own` first
local route = nil -- of fluxpgd
local checking = true
local unchecked = {} -- the servers whose checks are off
local chosen = {} -- the name of a server, by role
local chosen_at = 0
local deposed = {} -- former primaries that may still have sessions: since when
local readers = {} -- all servers that have had this role
local origins = {} -- the addresses from which nodes have come, by the number under which the module counts their clients

local function now()
  local time = core.now()
  return time.sec + time.usec / 1e6
end

local function since(moment) return math.abs(now() - moment) end

local function name_at(address)
  if address == "own" then return address end
  if address == "-" then return nil end
  for _, name in ipairs(names) do
    local server = servers.primary[name]
    if server:get_addr():match("^[^:]*") == address and server:get_stats().status ~= "MAINT" then return name end
  end
end

-- A server is UP before its first check, too. Unlike check_code, check_status keeps the last result while a check runs.
local function passes(backend, name)
  local server = servers[backend][name]
  if not server or not server:get_addr():match("^[1-9]") then return false end
  local stats = server:get_stats()
  return stats.status:match("^UP") and (stats.check_status or ""):match("L7OK")
end

local function checked_primary()
  if route and route.primary ~= "-" then
    local leader = name_at(route.primary)
    return passes("is_primary", leader) and leader or nil
  end
  local found
  for _, name in ipairs(names) do
    if passes("is_primary", name) then
      if found then return nil end
      found = name
    end
  end
  return found
end

local function checked_reader()
  for _, name in ipairs({ "own", chosen.reader or "own", table.unpack(names) }) do
    if passes("is_replica", name) then return name end
  end
end

-- Each check costs both sides a TLS handshake, so they only run while they are needed.
-- An unused server is left alone: if its checks were off when it leaves maintenance, HAProxy would never run them again.
local function set_checking(is_on)
  checking = is_on
  -- If the holder of the leader key is known, no other server could be chosen.
  local leader = is_on and route and name_at(route.primary)
  for name, server in pairs(servers.is_primary) do
    local wanted = is_on and (not leader or name == leader)
    if wanted and unchecked[name] then
      unchecked[name] = nil
      server:check_force_down()
      server:check_enable()
    elseif not wanted and not unchecked[name] and server:get_addr():match("^[1-9]") and server:get_stats().status ~= "MAINT" then
      unchecked[name] = true
      server:check_disable()
    end
  end
end

local function give(role, name)
  local before = chosen[role]
  if name == before then return end
  chosen[role] = name
  for backend, its_role in pairs(ROLES) do
    if its_role == role and servers[backend] then
      if name then servers[backend][name]:set_weight("1") end
      if before then servers[backend][before]:set_weight("0") end
    end
  end
  if role == "primary" and before then deposed[before] = now() end
  if role == "primary" and name then deposed[name] = nil end
  if role == "reader" and name then readers[name] = true end
  core.log(core.notice, ("%s %s: %s"):format(os.date("!%FT%TZ"), role, name and servers.primary[name]:get_addr() or "none"))
end

local function end_old_sessions()
  for name, moment in pairs(deposed) do
    if route and route.mode == "@ROUTE_HOLD@" then
      deposed[name] = now()
    elseif since(moment) >= (chosen.primary and CONNECTING or WITHOUT_PRIMARY) then
      deposed[name] = nil
      for backend, role in pairs(ROLES) do
        -- The gateway's pools follow the primary by themselves.
        if servers[backend] and backend ~= "pool" and name ~= chosen[role] then servers[backend][name]:shut_sess() end
      end
    end
  end
end

local function choose()
  chosen_at = now()
  if route and since(route.at) > ROUTE_LASTS then route = nil end
  set_checking(not route or route.mode == "@ROUTE_CHECK@")
  give("primary", checking and checked_primary() or route and route.mode == "@ROUTE_USE@" and name_at(route.primary) or nil)
  give("reader", route and name_at(route.reader) or not route and checked_reader() or chosen.primary)
  end_old_sessions()
end

-- Sends a text, and returns the first line of the answer.
local function exchange(text, ...)
  local socket = core.tcp()
  socket:settimeout(2)
  local line = socket:connect(...) and socket:send(text) and socket:receive("*l")
  socket:close()
  return line or ""
end

-- The gateway hears no gossip, so its last check may be older than the start of a switchover.
local function confirms(name, port)
  return exchange("OPTIONS /primary HTTP/1.0\r\n\r\n", servers.primary[name]:get_addr():match("^[^:]*"), tonumber(port)):match(" 200 ")
end

-- While nobody knows the holder of the leader key, the chosen server may have become a standby with old data since its last check.
local function still_leads(name)
  if not checking or route and route.primary ~= "-" then return true end
  return confirms(name, servers.is_primary[name]:get_addr():match("%d+$"))
end

-- False if this node's PostgreSQL is down, starts or stops. After one failed login, PgBouncer refuses its clients instead of letting
-- them wait, so its connections must not get there meanwhile. A slow server counts as open while it is the chosen primary: one that
-- cleans up after a crash is silent too, but fluxpgd has then lost its session.
local function is_open(port)
  local socket, began = core.tcp(), now()
  socket:settimeout(PROBE_TAKES)
  local head = socket:connect("unix@" .. "@POSTGRES_RUN@/.s.PGSQL." .. port) and socket:send(LOGIN) and socket:receive(5)
  local body = head and socket:receive(string.unpack(">I4", head, 2) - 4)
  socket:close()
  if not body then return since(began) > PROBE_TAKES / 2 and chosen.primary == "own" end
  return not body:find("\0C57P", 1, true)
end

local function await(role, is_ready, at_most)
  local began = now()
  repeat
    if since(chosen_at) > (chosen[role] and 0.25 or STEP) then choose() end
    if chosen[role] and (not is_ready or is_ready(chosen[role])) then return act.CONTINUE end
    core.msleep(math.floor(1000 * (since(began) < 5 and STEP or 5 * STEP)))
  until since(began) > (at_most or CLIENT_WAITS)
  return act.DENY
end

core.register_action("await", { "tcp-req" }, function(_, role) return await(role, role == "primary" and still_leads) end, 1)
core.register_action("await_confirmed", { "tcp-req" }, function(_, port)
  return await("primary", function(name) return confirms(name, port) end)
end, 1)
core.register_action("await_open", { "tcp-req" }, function(_, port)
  return await("primary", function(name) return (name ~= "own" or is_open(port)) and still_leads(name) end, POOL_WAITS)
end, 1)
core.register_action("deny_unless_open", { "tcp-req" }, function(_, port) return is_open(port) and act.CONTINUE or act.DENY end, 1)

-- HAProxy picks the server right after this, so the choice cannot change in between.
core.register_action("name_primary", { "tcp-req" }, function(txn)
  if not chosen.primary then return act.DENY end
  local way = chosen.primary == "own" and "@FROM_POOLS@" or "tls"
  txn.res:send(("%s %s\n"):format(servers.pooled[chosen.primary]:get_addr(), way))
end)

local function sessions(name, ...)
  local sum = 0
  for _, backend in ipairs({ ... }) do sum = sum + (servers[backend] and servers[backend][name]:get_stats().scur or 0) end
  return sum
end

-- A request to cancel comes on a new connection, and its session may be on an earlier reader. A server ignores keys that it does not know.
-- The copies carry the number of their server as their port.
core.register_action("copy_cancel", { "tcp-req" }, function(txn, backend)
  local size = txn.req:input()
  if size < SHORTEST_CANCEL or size > LONGEST_CANCEL then return end
  local request = txn.req:data(0, size)
  if request:sub(1, 8) ~= string.pack(">I4I4", size, CANCEL_REQUEST) then return end
  for number, name in ipairs(names) do
    if readers[name] and name ~= chosen.reader and sessions(name, backend, backend .. "_for_untrusted") > 0 then
      local copy = ("PROXY TCP4 127.0.0.1 127.0.0.1 1 %d\r\n"):format(number) .. request
      core.register_task(function() exchange(copy, "abns@fluxpg-cancel-" .. backend) end)
    end
  end
end, 1)
core.register_converters("server_name", function(number) return names[tonumber(number)] end)

-- Lifts the demand for TLS if no plain login can follow. PostgreSQL accepts each request for TLS, and then takes nothing but a handshake.
core.register_action("check_opening", { "tcp-req" }, function(txn)
  local opening = txn.req:data(0, 8) or ""
  if opening == ASKS_FOR_GSS then
    -- If PostgreSQL declined it, the client could go on in the clear.
    txn.req:remove(0, 8)
    txn.res:send("N")
    opening = txn.req:data(0, 8) or ""
  end
  local cancels = opening:sub(5) == string.pack(">I4", CANCEL_REQUEST)
  if opening == ASKS_FOR_TLS or opening:byte(1) == TLS_HANDSHAKE or cancels then txn:unset_var("sess.needs_tls") end
end)

-- The pool has the same sentence. With this code, a driver that tries a plain login first goes on with TLS.
core.register_service("demand_tls", "tcp", function(applet)
  local fields = "SFATAL\0VFATAL\0C28000\0M" .. NEEDS_TLS .. "\0\0"
  applet:send(string.pack(">c1I4", "E", 4 + #fields) .. fields)
end)

-- The answer to a health check of this node: "yes", "no", or "unknown" if Patroni must answer.
core.register_converters("has_role", function(path)
  if not route or checking and path == "/primary" then return "unknown" end
  if path == "/primary" then return chosen.primary == "own" and "yes" or "no" end
  if path == "/replica" then return route.reader == "own" and "yes" or "no" end
  return "unknown"
end)

-- PRIMARY and READER are an address, "own" or "-". The answer is the number of sessions that the pool has on former primaries.
core.register_cli({ "route" }, "route MODE PRIMARY READER : say where clients go", function(applet, _, mode, primary, reader)
  route = { mode = mode, primary = primary, reader = reader, at = now() }
  choose()
  local open = 0
  for name in pairs(deposed) do open = open + sessions(name, "pooled", "logins", "direct") end
  applet:send(open .. "\n")
end)

-- While all servers are in use, a live node may be missing among them.
local function knows_all_nodes()
  for _, name in ipairs(names) do
    if servers.primary[name]:get_stats().status == "MAINT" then return true end
  end
end

-- Once all numbers are taken, that of a former node is used again.
core.register_converters("origin", function(address)
  for number, known in ipairs(origins) do
    if known == address then return number end
  end
  local reuses = #origins == @ORIGIN_UNKNOWN@ - 1 and knows_all_nodes()
  for number = 1, @ORIGIN_UNKNOWN@ - 1 do
    if not origins[number] or reuses and not name_at(origins[number]) then
      origins[number] = address
      return number
    end
  end
  return @ORIGIN_UNKNOWN@
end)

core.register_cli({ "origins" }, "origins : show the number of each address from which a node has come", function(applet)
  for number, address in ipairs(origins) do applet:send(("%d %s\n"):format(number, address)) end
end)

core.register_cli({ "abandon" }, "abandon OWN_PORT-ADDRESS:PORT,... : reset these dead connections", function(_, _, connections)
  assert(package.loadlib("/usr/local/lib/abandon.so", "abandon"))("," .. connections .. ",")
end)

core.register_init(function()
  for backend, proxy in pairs(core.backends) do
    servers[backend] = {}
    for name, server in pairs(proxy.servers) do servers[backend][name] = server end
  end
  for name in pairs(servers.is_primary) do names[#names + 1] = name end
  table.sort(names, function(a, b) return #a < #b or #a == #b and a < b end)
end)

core.register_task(function()
  while true do
    if since(chosen_at) > 1 or checking or next(deposed) then choose() end
    core.msleep(next(deposed) and 100 or 500)
  end
end)
