defmodule Netsplit.Drill.Script.Answers do
  @moduledoc """
  `on` returns a list for several nodes, and any list is truthy. The calling process remembers
  these lists, so that `assert`, `refute` and `wait_until` can judge the answer of each node.
  """

  @doc "Creates the table by which every process of the script knows where a list came from."
  @spec start() :: atom
  def start, do: :ets.new(__MODULE__, [:named_table, :public])

  @doc "Whether an `on` returned this list for several nodes, and none did for one node."
  @spec of_several?(term) :: boolean
  def of_several?(value),
    do:
      :ets.whereis(__MODULE__) != :undefined and
        match?([{_, :several}], :ets.lookup(__MODULE__, value))

  @spec mark_per_node([term]) :: [term]
  def mark_per_node(answers) do
    :ets.insert_new(__MODULE__, {answers, :several})
    if answers == [] or not Enum.all?(answers), do: Process.put({__MODULE__, answers}, true)
    answers
  end

  @doc "Marks a single node's result, so that a list is not mistaken for per-node results."
  @spec mark_single(value) :: value when value: term
  def mark_single(answer) do
    if is_list(answer), do: :ets.insert(__MODULE__, {answer, :single})
    if falsy_on_some_node?(answer), do: Process.put({__MODULE__, answer}, false)
    answer
  end

  @spec truthy?(term) :: boolean
  def truthy?(value), do: value not in [nil, false] and not falsy_on_some_node?(value)

  @doc "Asserts or refutes a value. `code` is the assertion, and `message` the user's own, if any."
  @spec check(:assert | :refute, value, Macro.t(), String.t() | keyword) :: value when value: term
  def check(name, value, code, message \\ []) do
    each? = falsy_on_some_node?(value)
    answers = if each?, do: value, else: [value]

    {holds?, expected} =
      case name do
        :assert -> {Enum.all?(answers), "truthy"}
        :refute -> {not Enum.any?(answers), "false or nil"}
      end

    unless holds? and answers != [] do
      text = "Expected #{expected}#{if each?, do: " on each node"}, got #{inspect(value)}"
      own = if is_binary(message), do: [message: "#{message}\n#{text}"], else: message
      raise ExUnit.AssertionError, Keyword.merge([expr: code, message: text], own)
    end

    value
  end

  @doc "Judges each answer in a value that ExUnit has found truthy."
  @spec check_each(value, Macro.t()) :: value when value: term
  def check_each(value, code),
    do: if(value != [] and of_several?(value), do: check(:assert, value, code), else: value)

  # Whether the value is a list of per-node results that is empty or has a falsy entry. An
  # unmarked list of booleans counts too, since a `for` over the nodes produces one.
  defp falsy_on_some_node?(list) when length(list) >= 0 do
    per_node? = of_several?(list) or Enum.all?(list, &is_boolean/1)
    Process.get({__MODULE__, list}, per_node? and not Enum.all?(list))
  end

  defp falsy_on_some_node?(_value), do: false
end
