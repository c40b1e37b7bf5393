export const sessions = {
  'Pow.Plug.Session': { unless: ['cache_store_backend', 'session_store'], advice: 'set `cache_store_backend:` to a shared store' },
};

/** Reads `extra_db_nodes` once, when it starts. The option may be `{module, function, arguments}`. */
export const mnesiaCache = { child: 'Pow.Store.Backend.MnesiaCache', option: 'extra_db_nodes' };
