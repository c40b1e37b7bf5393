defmodule DocumentsTest do
  use ExUnit.Case
  alias Shop.{Documents, Repo}
  alias Yex.Sync.SharedDoc

  test "editors who come and go all join, and lose nothing" do
    for _reload <- 1..10 do
      editors = for letter <- ~w(a b c), do: Task.async(fn -> type(join("busy"), letter) end)
      Task.await_many(editors, :infinity)
    end

    letters = String.graphemes(text(join("busy")))
    assert Enum.frequencies(letters) == %{"a" => 10, "b" => 10, "c" => 10}
  end

  test "a document that was open during deploys does not multiply its rows" do
    for _edit <- 1..20, do: type(join("open"), "a")

    for _deploy <- 1..3 do
      kill(join("open"))
      assert String.length(text(join("open"))) == 20
    end

    assert rows("open") == 23
    GenServer.stop(join("open"))
    assert rows("open") == 1
  end

  test "two processes of one document keep each other's edits" do
    {:ok, other} = SharedDoc.start(doc_name: "split", persistence: Documents)
    docs = [join("split"), other]
    Enum.each(docs, &type(&1, "a"))
    Task.await_many(for doc <- docs, do: Task.async(GenServer, :stop, [doc]))
    assert text(join("split")) == "aa"
  end

  test "the next edit saves one that the database refused" do
    doc = join("outage")
    Repo.query!("ALTER TABLE documents ADD CONSTRAINT refuse CHECK (document <> 'outage')")
    type(doc, "a")
    Repo.query!("ALTER TABLE documents DROP CONSTRAINT refuse")
    type(doc, "a")
    kill(doc)
    assert text(join("outage")) == "aa"
  end

  test "an edit loads although a compaction put its predecessors behind it" do
    doc = join("late")
    client = Yex.Doc.new()

    for {letter, index} <- Enum.with_index(~w(a b c)) do
      Yex.Text.insert(Yex.Doc.get_text(client, "text"), index, letter)
      push(doc, client)
    end

    kill(doc)
    first = "SELECT min(id) FROM documents WHERE document = 'late'"
    Repo.query!("UPDATE documents SET id = DEFAULT WHERE id = (#{first})")
    assert text(join("late")) == "abc"
  end

  test "insertions and deletions load as they were made" do
    :rand.seed(:exsss, 1)

    for _deploy <- 1..5 do
      doc = join("edited")

      for number <- 100..120 do
        client = replica(doc)
        text = Yex.Doc.get_text(client, "text")
        Yex.Text.insert(text, Enum.random(0..Yex.Text.length(text)), "#{number}")
        Yex.Text.delete(text, Enum.random(0..(Yex.Text.length(text) - 2)), 2)
        push(doc, client)
      end

      expected = text(doc)
      kill(doc)
      assert text(join("edited")) == expected
    end
  end

  defp join(id) do
    {:ok, doc} = Documents.join(id)
    doc
  end

  defp type(doc, letter) do
    client = Yex.Doc.new()
    Yex.Text.insert(Yex.Doc.get_text(client, "text"), 0, letter)
    push(doc, client)
  end

  defp push(doc, client) do
    update = {:sync_update, Yex.encode_state_as_update!(client)}
    SharedDoc.send_yjs_message(doc, Yex.Sync.message_encode!({:sync, update}))
    :sys.get_state(doc)
  end

  defp replica(doc) do
    client = Yex.Doc.new()
    :ok = Yex.apply_update(client, Yex.encode_state_as_update!(SharedDoc.get_doc(doc)))
    client
  end

  defp text(doc), do: doc |> replica() |> Yex.Doc.get_text("text") |> Yex.Text.to_string()
  defp rows(id), do: Repo.query!("SELECT id FROM documents WHERE document = $1", [id]).num_rows

  defp kill(doc) do
    monitor = Process.monitor(doc)
    Process.exit(doc, :kill)
    assert_receive {:DOWN, ^monitor, _, _, _}
  end
end
