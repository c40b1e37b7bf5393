[
  inputs: ["{mix,.formatter}.exs", "{config,lib,test}/**/*.{ex,exs}"],
  locals_without_parens: [version: 1, nodes: 1, split: 1, scenarios: 1, at_most_one: 2]
]
