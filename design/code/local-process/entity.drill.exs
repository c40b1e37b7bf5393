version(6)

alias MyApp.Repo
alias MyApp.Thing

# Not promised: a reply while the owner is cut off, or for 30 seconds after it was killed.
drill "no acknowledged change is lost when a process moves" do
  write do
    Thing.call(rem(i, 8), {:put, i, true})
  end

  # What the next owner would load.
  observe do
    %{rows: rows} = Repo.query!(~s|SELECT jsonb_object_keys(data) FROM "thing"|)
    for [key] <- rows, do: String.to_integer(key)
  end
end

drill "a call to a silent owner ends, also when the link is full" do
  steps do
    assert on(:a, Thing.call("drill", {:put, 1, true})) == :ok
    cut(:a, traffic: true)
    assert on(:b, read()) == {:erpc, :timeout}
    heal()
    assert on(:b, read()) == true
  end
end

def read do
  Thing.call("drill", {:get, 1})
catch
  :error, reason -> reason
end
