/** Elixir with known mistakes. */

/** Two findings with fixes that need a review. */
export const votes = `defmodule Shop.Votes do
  def won?(votes, members), do: length(votes) >= div(length(members), 2)
  def stored?(acks, replicas), do: length(acks) >= div(length(replicas), 2)
end
`;

export const quorum = 'quorum-half-is-not-majority';
export const fix = 'Require one more than half';
export const votesFindings = [`2 ${quorum}`, `3 ${quorum}`];

/** `votes` with both findings fixed. */
export const fixedVotes = votes.replaceAll(', 2)', ', 2) + 1');
