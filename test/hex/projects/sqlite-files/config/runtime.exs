import Config

data = System.fetch_env!("DATA")

repos = [
  {Shop.Relative, database: "relative.db", pool_size: 1},
  {Shop.Absolute, database: "#{data}/absolute.db", journal_mode: :delete},
  {Shop.Uri, database: "file:#{data}/new/uri.db?mode=rwc", default_transaction_mode: :immediate},
  {Shop.Url, url: "sqlite://localhost/#{URI.encode_www_form("#{data}/url.db")}"},
  {Shop.Init, after_connect: {Exqlite, :query!, ["PRAGMA busy_timeout = 60000", []]}},
  {Shop.Memory, database: ":memory:", pool_size: 1}
]

config :shop, ecto_repos: [Shop.Repo | Keyword.keys(repos)]
for {repo, options} <- repos, do: config(:shop, repo, [priv: "priv/counters"] ++ options)
