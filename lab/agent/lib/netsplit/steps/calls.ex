defmodule Netsplit.Steps.Calls do
  @moduledoc "Decides which of a test's calls are steps, and formats them for reports."

  alias Netsplit.Drill.Text
  alias Netsplit.Steps.{Program, State, Stores}

  @live_view_test Phoenix.LiveViewTest
  @channel_test Phoenix.ChannelTest

  @doc """
  Returns the call's step kind, `:start` if it starts a process, `:patch` if it replaces code, or
  nil. The step kind `:look` means that the test inspects or sets up state directly.
  """
  @spec step_kind(mfa) :: atom
  def step_kind({Phoenix.ConnTest, :dispatch, _}), do: :request
  def step_kind({Absinthe, f, _}) when f in [:run, :run!], do: :request
  def step_kind({@live_view_test, f, _}) when f in [:__live__, :__isolated__], do: :mount

  def step_kind({@channel_test, f, _})
      when f in [:join, :subscribe_and_join, :subscribe_and_join!],
      do: :mount

  def step_kind({@channel_test, f, _}) when f in [:push, :leave, :close], do: :event

  def step_kind({@live_view_test, f, _}) when f in [:render, :live_redirect, :has_element?],
    do: :event

  def step_kind({@live_view_test, f, _}),
    do: if(String.starts_with?("#{f}", "render_"), do: :event)

  def step_kind({m, f, _}) when {m, f} in [{Oban.Testing, :perform_job}, {Oban, :drain_queue}],
    do: :job

  def step_kind({Phoenix.PubSub, :subscribe, _}), do: :call

  def step_kind({ExUnit.Callbacks, f, _}),
    do: if(String.starts_with?("#{f}", "start_"), do: :start)

  def step_kind({m, f, _}) when m in [:meck, Mock, Mimic, Patch, Repatch, ExVCR.Mock],
    do: if(not String.starts_with?("#{f}", ["verify", "set_mimic"]), do: :patch)

  def step_kind({m, f, _})
      when {m, f} in [{:sys, :get_state}, {:sys, :replace_state}, {Process, :info}],
      do: :look

  def step_kind({m, _, _}) when m in [Application, File, :file], do: nil

  def step_kind({module, function, _}) do
    cond do
      Program.app_source_path(module) ->
        app_call_kind(module, function)

      function == :start_link and
          (module == Registry or Netsplit.Steps.Libraries.stateful_dependency(module) != nil) ->
        :start

      Stores.call_category(module, function) not in [
        nil,
        :start,
        :repo,
        :source,
        :publish,
        :cluster
      ] ->
        :look

      true ->
        nil
    end
  end

  defp app_call_kind(module, function) do
    cond do
      module in Netsplit.Database.Guard.repos() -> nil
      function == :child_spec or String.starts_with?("#{function}", "__") -> nil
      function == :start_link -> :start
      function == :perform -> :job
      State.get({:called, module, function}) || not State.get({:program, :web?}) -> :call
      true -> :look
    end
  end

  @spec describe(atom, module, atom, list) :: %{
          :kind => atom,
          :text => String.t(),
          optional(atom) => term
        }
  def describe(:request, _, :dispatch, [_, _, method, path | _]),
    do: describe_request(method, path)

  def describe(_, _, :call, [%{__struct__: Plug.Conn} = conn, _]),
    do: describe_request(conn.method, conn.request_path)

  def describe(:mount, @live_view_test, :__live__, [conn | _]),
    do: %{kind: :mount, text: "the mount of #{conn.request_path}"}

  def describe(:mount, @channel_test, _, arguments),
    do: %{kind: :mount, text: "the join of #{Enum.find(arguments, &is_binary/1)}"}

  def describe(:event, _, function, [first | rest]) do
    name =
      Enum.find(
        [Map.get(first, :selector) | rest],
        &(is_binary(&1) or (is_atom(&1) and &1 != nil))
      )

    %{kind: :event, text: Text.shorten(String.trim("#{function} #{name}"), 60)}
  end

  def describe(kind, module, function, arguments) do
    text = Exception.format_mfa(module, function, length(arguments))
    file = Program.app_source_path(module)

    local? =
      if file,
        do: Enum.any?(arguments, &(&1 == self() or is_reference(&1) or is_port(&1))),
        else: kind == :look and not cluster_wide?(List.first(arguments))

    %{kind: kind, text: text, file: file, isLocal: local?}
  end

  defp cluster_wide?({:global, _}), do: true
  defp cluster_wide?({:via, registry, _}), do: registry != Registry
  defp cluster_wide?(target), do: is_pid(target)

  defp describe_request(method, path) do
    [path | _] = String.split(to_string(path), "?")
    %{kind: :request, text: "#{String.upcase(to_string(method))} #{Text.shorten(path, 60)}"}
  end

  @spec format_result(atom, term) :: String.t() | nil
  def format_result(_, %{__struct__: Plug.Conn, status: status}), do: status && to_string(status)

  def format_result(kind, {:error, _} = error) when kind in [:mount, :event],
    do: format_result(:call, error)

  def format_result(kind, _) when kind in [:mount, :event, :look], do: nil

  def format_result(_, value),
    do: Text.one_line(inspect(value, limit: 4, printable_limit: 60), 80)
end
