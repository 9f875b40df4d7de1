pytest_plugins = ["places", "fixtures"]
