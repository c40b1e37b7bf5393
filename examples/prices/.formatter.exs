[
  inputs: ["{mix,.formatter}.exs", "{config,lib,test}/**/*.{ex,exs}"],
  locals_without_parens: [version: 1, scenarios: 1, put: 1, get: 1, consistency: 1]
]
