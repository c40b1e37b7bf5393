import Config

config :shop, bank: Shop.BankMock
