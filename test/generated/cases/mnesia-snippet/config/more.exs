config :mnesia, dir: ~c"drill-mnesia"
