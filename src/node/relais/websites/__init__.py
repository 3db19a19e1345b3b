"""Web servers, and the programs behind them."""
