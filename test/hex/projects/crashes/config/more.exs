import Config

config :shop, Oban,
  repo: Shop.Repo,
  testing: :inline,
  plugins: [
    {Oban.Plugins.Cron, crontab: [{"0 6 * * *", Shop.Jobs.Daily}, {"* * * * *", Shop.Jobs.Often}]}
  ]

config :shop, Shop.Mailer, adapter: Swoosh.Adapters.Test
config :swoosh, :api_client, false
