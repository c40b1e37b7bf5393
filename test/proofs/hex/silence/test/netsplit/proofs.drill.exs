version 1

drill "a peer that does not answer" do
  nodes 2
  scenarios [:cut]
  settle "5s"

  # The links are silent before they close. A call without a timeout blocks until then.
  eventually "rpc-infinite-timeout" do
    outcomes = Proofs.Poller.outcomes()
    :answered in outcomes and (:timeout in outcomes or :nodedown not in outcomes)
  end
end
