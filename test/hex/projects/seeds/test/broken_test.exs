raise "broken everywhere"
