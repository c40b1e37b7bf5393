version 2

race "two votes at once" do
  setup do
    poll = Polls.open(["tabs", "spaces"])
  end

  a Polls.vote(poll, "tabs")
  b Polls.vote(poll, "tabs")
  observe Polls.votes(poll, "tabs")
end
