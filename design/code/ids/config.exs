import Config

# No two running nodes may share a number, not even during a deploy. A migration needs none.
node_number =
  cond do
    config_env() in [:dev, :test] -> System.get_env("NODE_NUMBER", "0")
    System.get_env("RELEASE_COMMAND") == "eval" -> System.get_env("NODE_NUMBER")
    true -> System.fetch_env!("NODE_NUMBER")
  end

if node_number do
  config :my_app, MyApp.Thing, number: String.to_integer(node_number)
end
