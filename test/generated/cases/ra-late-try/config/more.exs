config :ra, data_dir: ~c"drill-ra"
