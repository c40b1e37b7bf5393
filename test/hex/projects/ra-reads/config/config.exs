import Config

config :ra, data_dir: ~c"ra"
