# Raises if an Elixir file is not formatted: elixir formatted.exs FOLDER…

# The formatter settings that Ecto exports to projects.
locals = [from: 2, add: 2, add: 3, create: 1, create: 2, execute: 2]

for folder <- System.argv(),
    file <- [_ | _] = Path.wildcard("#{folder}/**/*.{ex,exs}"),
    text = File.read!(file) do
  formatted = Code.format_string!(text, locals_without_parens: locals)
  if IO.iodata_to_binary([formatted, ?\n]) != text, do: raise("#{file} is not formatted")
end
