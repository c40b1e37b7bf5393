/** Elixir that is wrong in known ways. */

/** Two findings with fixes that need a review. */
export const election = `defmodule Shop.Election do
  def won?(votes, members) do
    length(votes) >= div(length(members), 2)
  end

  def may_write?(acks, replicas) do
    length(acks) >= div(length(replicas), 2)
  end
end
`;

export const quorum = 'quorum-half-is-not-majority';
export const wonByHalf = 'length(votes) >= div(length(members), 2)';
export const writtenByHalf = 'length(acks) >= div(length(replicas), 2)';

/** `election` with both findings fixed. */
export const fixedElection = election.replaceAll(', 2)', ', 2) + 1');

export const elapsed = 'clock-wall-elapsed';

/** Code with one finding, whose severity is higher if the project runs on a recent OTP. */
export const timing = `defmodule Shop.Timing do
  def run(fun) do
    started = System.os_time(:millisecond)
    fun.()
    System.os_time(:millisecond) - started > 5_000
  end
end
`;

/** Code with one finding, whose fix is safe. */
export const members = `defmodule Shop.Members do
  # netsplit:disable-for-next-line clock-wall-elapsed, drill-state-on-one-node -- a cache
  def start, do: :ets.new(:members, [])
end
`;
